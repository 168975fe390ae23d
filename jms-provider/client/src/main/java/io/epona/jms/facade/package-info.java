/**
 * The objects behind the Jakarta Messaging interfaces: connections, sessions, producers, consumers and contexts. They
 * check the specification's rules, and leave the brokers to {@link io.epona.jms.shard}. Their state is guarded by the
 * session lock. Not public API.
 *
 * <p>Start with {@link io.epona.jms.facade.EponaConnection} and {@code JmsSessionState}.
 */
package io.epona.jms.facade;
