/**
 * Flow control: decides when a producer waits, and resumes it. The rules are in
 * {@code docs/operations/quotas.md}, and {@link io.epona.broker.destination.flow.FlowControl} is the entry
 * point. Event loop only.
 *
 * <p>A producer waits for one of three causes, each with its own scope:
 *
 * <ul>
 *   <li>The broker is saturated: {@link io.epona.broker.destination.flow.ProducerThrottle} stops all credit.
 *   <li>A destination is full or paused: the send waits in its session's
 *       {@link io.epona.broker.destination.flow.BlockedSendQueue}.
 *   <li>Consumers lag: their {@link io.epona.broker.destination.flow.Bottleneck} withholds the credit of the messages
 *       sent to it, and of no others, and repays it as they consume.
 * </ul>
 *
 * <p>Whether a destination is full is the {@code destination} package's decision, and whether a socket is writable the
 * transport's.
 */
package io.epona.broker.destination.flow;
