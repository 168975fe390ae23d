package io.epona.amqp.link;

import io.epona.amqp.frame.AmqpException;
import io.epona.amqp.frame.Frame;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.Begin;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.End;

/**
 * A connection's sessions, and their channels. The client may reuse a channel as soon as it has sent its {@code end},
 * whereas the broker's is taken until it has responded. A session then gets another one, so that it need not wait.
 */
public final class AmqpSessions {
    /** The highest channel in either direction. */
    public static final int MAX_CHANNEL = 8_191;

    private final LinkContext context;
    private final int maxOutgoingChannel;
    private final Map<Integer, AmqpSession> byIncomingChannel = new HashMap<>();
    private final BitSet outgoingChannels = new BitSet();
    /** Begins the session that waits for an outgoing channel; null if none does. */
    private IntConsumer waitingBegin;

    /** @param channelMax of the client's {@code open} */
    public AmqpSessions(LinkContext context, int channelMax) {
        this.context = context;
        this.maxOutgoingChannel = Math.min(MAX_CHANNEL, channelMax);
    }

    /** @throws AmqpException if the frame breaks the protocol */
    public void onFrame(Frame frame) {
        AmqpSession session = byIncomingChannel.get(frame.channel());
        if (frame.body() instanceof Begin begin) {
            onBegin(frame.channel(), begin);
        } else if (session == null) {
            throw new AmqpException(AmqpError.ILLEGAL_STATE, "no such session: channel=" + frame.channel());
        } else if (frame.body() instanceof End) {
            byIncomingChannel.remove(frame.channel());
            session.end(() -> onEnded(session));
        } else {
            session.onFrame(frame);
        }
    }

    private void onBegin(int channel, Begin begin) {
        if (channel > MAX_CHANNEL) {
            throw new AmqpException(
                    ConnectionError.FRAMING_ERROR, "channel too high: channel=" + channel + " limit=" + MAX_CHANNEL);
        } else if (byIncomingChannel.containsKey(channel) || begin.hasRemoteChannel()) {
            throw new AmqpException(AmqpError.ILLEGAL_STATE, "session cannot begin: channel=" + channel);
        }
        int outgoing = outgoingChannels.get(channel) ? outgoingChannels.nextClearBit(0) : channel;
        if (outgoing == channel || outgoing <= maxOutgoingChannel) {
            open(outgoing, channel, begin);
        } else if (outgoingChannels.cardinality() > byIncomingChannel.size()) {
            context.gate().suspend();
            waitingBegin = freed -> open(freed, channel, begin);
        } else {
            throw new AmqpException(
                    ConnectionError.FRAMING_ERROR, "too many sessions: channelMax=" + maxOutgoingChannel);
        }
    }

    private void open(int outgoing, int incoming, Begin begin) {
        outgoingChannels.set(outgoing);
        byIncomingChannel.put(incoming, AmqpSession.begin(context, outgoing, incoming, begin));
    }

    private void onEnded(AmqpSession session) {
        outgoingChannels.clear(session.channel());
        IntConsumer begin = waitingBegin;
        if (begin != null) {
            waitingBegin = null;
            context.gate().resume(() -> begin.accept(session.channel()));
        }
    }

    /** The connection is about to end, with or without the client's {@code close}. */
    public void onConnectionClosing() {
        byIncomingChannel.values().forEach(AmqpSession::onConnectionClosing);
    }

    /** The connection has ended. */
    public void clear() {
        byIncomingChannel.clear();
    }
}
