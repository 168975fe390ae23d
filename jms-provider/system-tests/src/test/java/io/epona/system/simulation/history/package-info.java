/** What the applications of a simulation were told, and the checker of the guarantees. It knows nothing of Epona. */
package io.epona.system.simulation.history;
