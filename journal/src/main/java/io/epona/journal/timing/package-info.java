/** Timing of the journal's work: latency histograms, Java Flight Recorder events, and the threading mode. */
package io.epona.journal.timing;
