/**
 * Timing of the journal's work: latency histograms, Java Flight Recorder events, and the threading mode.
 *
 * <p>Start with {@link io.epona.journal.timing.DurationHistogram}.
 */
package io.epona.journal.timing;
