/** A JUnit Jupiter extension that starts a broker for a test and injects its connection factory. */
package io.epona.junit;
