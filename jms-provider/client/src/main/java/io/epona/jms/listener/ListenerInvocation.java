package io.epona.jms.listener;

/** One invocation of a message listener or completion listener. */
public interface ListenerInvocation {
    /** Calls the application, without a lock. */
    void run();

    /** Runs after the invocation, with the lock held. */
    default void finish() {}

    /** Whether it invokes this consumer's listener. */
    boolean isFor(ConsumerWithListener source);
}
