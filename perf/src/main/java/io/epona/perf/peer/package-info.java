/** The main class for the processes of third-party brokers. It uses reflection, so there is no dependency on them. */
package io.epona.perf.peer;
