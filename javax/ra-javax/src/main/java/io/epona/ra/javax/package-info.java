/** The only code of the Java EE 8 adapter that is not generated. */
package io.epona.ra.javax;
