/** Retention per destination: measures each destination's history, and packs it into runs when segments are dropped. */
package io.epona.broker.history.retention;
