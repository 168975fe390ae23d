package io.epona.broker;

import io.epona.broker.BrokerStartException.Reason;
import io.epona.broker.settings.Budgets;
import io.epona.protocol.Protocol;

/** Rejects a maximum message size at which a few clients could make the broker run out of memory, and so stop it. */
final class MessageMemoryCheck {
    /**
     * How many messages of the maximum size the heap and the direct memory must each hold, for the console and clients
     * in this JVM.
     */
    private static final long MESSAGES_IN_MEMORY = 6;

    /** The same for a broker that has no journal to stream them to. */
    private static final long MESSAGES_WITHOUT_JOURNAL = 14;

    /** A gateway holds a message as received and as translated. */
    private static final long MESSAGES_PER_GATEWAY = 2;

    /** Some collectors keep a part of {@code -Xmx} to themselves. */
    private static final long ADVISED_EXTRA_MESSAGES = 2;

    private MessageMemoryCheck() {}

    static void require(int size, Budgets budgets, boolean isInMemory, int gatewayCount) throws BrokerStartException {
        long heap = Runtime.getRuntime().maxMemory();
        long direct = budgets.directMemory();
        long count = (isInMemory ? MESSAGES_WITHOUT_JOURNAL : MESSAGES_IN_MEMORY) + MESSAGES_PER_GATEWAY * gatewayCount;
        if (size > Protocol.MAX_MESSAGE_LENGTH && Math.min(heap, direct) < count * size) {
            long advisedMib = (count + ADVISED_EXTRA_MESSAGES) * size >> 20;
            throw new BrokerStartException(
                    Reason.INVALID_SETTING,
                    "too little memory for limits.messageSize, lower it or start the JVM with -Xmx" + advisedMib
                            + "m and no lower -XX:MaxDirectMemorySize: messageSize=" + size + " heap=" + heap
                            + " directMemory="
                            + direct + " requiredEach=" + count * size);
        }
    }
}
