/** The members' wall clocks: their measurement, and the rule that a node with a wrong one does not lead. */
package io.epona.cluster.clock;
