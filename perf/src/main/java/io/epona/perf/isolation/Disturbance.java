package io.epona.perf.isolation;

import io.epona.perf.provider.ProviderException;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.Map;

/** The load of one row, which should not delay the bystander. Used for one measurement. */
interface Disturbance {
    /** Connects all clients and fills destinations, without disturbing yet. Returns the bystander. */
    Bystander prepare(IsolationClients clients) throws JMSException, ProviderException;

    /** Called on the bystander's thread, before the disturbed phase. */
    default void beforeSchedule(Session bystander) throws JMSException {}

    /** Called on the bystander's thread, after each of its sends in the disturbed phase. */
    default void afterSend(Session bystander) throws JMSException {}

    /** Called on a thread of its own when the disturbed phase starts. The thread is interrupted at the end. */
    default void run() throws JMSException {}

    /** The figures of the disturbance so far, by names that include the unit. Called on any thread. */
    Map<String, Long> figures();
}
