/** A Jakarta EE application that names nothing of Epona. */
package io.epona.sample;
