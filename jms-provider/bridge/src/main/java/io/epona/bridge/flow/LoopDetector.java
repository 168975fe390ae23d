package io.epona.bridge.flow;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import java.util.UUID;

/**
 * Recognizes the messages that bridges pass around in a loop, by a path that each flow extends. An entry has the id of
 * the flow's source, and that of its incarnation.
 *
 * <p>Between queues, a message may return: an operator reverses a bridge to go back, and starts it again later. It is
 * in a loop once the same incarnation takes it a second time. A topic's subscribers already have a message that
 * returns, so a flow with a topic rejects the first return.
 */
final class LoopDetector {
    private static final int INCARNATION_LENGTH = 8;

    private final FlowEnds ends;
    private final String incarnation = UUID.randomUUID().toString().substring(0, INCARNATION_LENGTH);
    private final boolean hasTopic;
    private final String targetUri;

    /** The target in the entries of a bridge that knew only its address. */
    private final String targetIdByAddress;

    private String sourceId;
    private String targetId;
    private String entry;
    private boolean isWithinBroker;

    /** Where a message has been before, as far as the target's duplicate detection is concerned. */
    enum History {
        /** It comes to the target's broker for the first time. */
        NEW,
        /** It may have been in another destination of that broker. */
        MAYBE_IN_BROKER,
        /** It has been in the target. */
        IN_TARGET
    }

    /** @throws IllegalArgumentException if source and target are the same */
    LoopDetector(FlowSettings settings, FlowEnds ends) {
        String targetAddress = settings.target().settings().address();
        if (settings.source().settings().address().equals(targetAddress)
                && ends.source().equals(ends.target())) {
            throw new IllegalArgumentException("source and target are the same: destination=" + ends.source());
        }
        this.ends = ends;
        hasTopic = ends.source().isTopic() || ends.target().isTopic();
        targetUri = ends.target().toString();
        targetIdByAddress = FlowSettings.hash(targetAddress, ends.target());
    }

    void identify(FlowIdentity flow) {
        sourceId = FlowSettings.hash(flow.source(), ends.source());
        targetId = FlowSettings.hash(flow.target(), ends.target());
        entry = sourceId + ":" + incarnation;
        isWithinBroker = flow.source().equals(flow.target());
    }

    /**
     * A message has left the target either through a flow, or as a dead letter.
     *
     * @param path null if no bridge has moved the message
     */
    History historyOf(Message message, Object path) throws JMSException {
        if (path == null && !isWithinBroker) {
            return History.NEW;
        }
        boolean hasLeftTarget = path != null
                        && (path.toString().contains(targetId)
                                || path.toString().contains(targetIdByAddress))
                || targetUri.equals(message.getObjectProperty("JMS_Epona_OriginalDestination"));
        return hasLeftTarget ? History.IN_TARGET : History.MAYBE_IN_BROKER;
    }

    /**
     * The path of a message after this flow.
     *
     * @param path null if no bridge has moved the message
     * @throws MessageFormatException if the message is in a loop
     */
    String extend(Object path) throws MessageFormatException {
        if (path == null) {
            return entry;
        }
        String entries = path.toString();
        // Another bridge may know the target by another address. The loop then shows when the message returns here.
        if (hasTopic && (entries.contains(sourceId) || entries.contains(targetId))) {
            throw new MessageFormatException("loop: the message has been in the source or the target before");
        } else if (entries.contains(entry)) {
            throw new MessageFormatException("loop: this bridge has moved the message before, and it has come back");
        }
        return entries + " " + entry;
    }
}
