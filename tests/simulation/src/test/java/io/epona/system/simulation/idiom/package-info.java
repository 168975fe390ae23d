/** The round trips and fsyncs of ordinary call sequences, and the guarantees of the calls that do not wait. */
package io.epona.system.simulation.idiom;
