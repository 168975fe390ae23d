package io.epona.jms.listener;

/**
 * A consumer with a message listener, as the dispatcher sees it. The dispatcher keeps its per-consumer state here,
 * since there may be thousands, and as flags rather than references, which would cause garbage collector work per
 * message. Lock held.
 */
public interface ConsumerWithListener {
    /** The next messages for the listener; null if there are none. The caller must run the invocation next. */
    ListenerInvocation nextForListener();

    /** See {@link MessageListenerDispatcher#notifyWhenIdle}. */
    void onSessionIdle();

    /** Whether its listener is to be called. */
    boolean isListening();

    /** See {@link #isListening}. */
    void setListening(boolean isListening);

    /** Whether it is in the dispatcher's ready queue, because it may have a message. */
    boolean isQueued();

    /** See {@link #isQueued}. */
    void setQueued(boolean isInLine);
}
