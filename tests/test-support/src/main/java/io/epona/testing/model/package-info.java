/**
 * The reference model of the broker: what the manual promises, written with lists and maps. It depends on no other
 * module, so it shares no logic with the broker.
 *
 * <p>Start with {@link io.epona.testing.model.BrokerReferenceModel}.
 */
package io.epona.testing.model;
