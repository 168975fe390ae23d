/** Recall and redelivery, with the real client and broker on a simulated clock and network. */
package io.epona.system.simulation.delivery;
