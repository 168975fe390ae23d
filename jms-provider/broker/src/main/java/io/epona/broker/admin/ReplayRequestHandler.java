package io.epona.broker.admin;

import io.epona.broker.catchup.MessageHistoryReader;
import io.epona.broker.destination.DestinationAuthorizer;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.flow.ProducerThrottle;
import io.epona.broker.inbound.ClientRequestHandler;
import io.epona.broker.index.IndexedJournal;
import io.epona.broker.message.MessageAges;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.EnumFieldDecoder;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.selector.MessageSelector;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.ResponseSender;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.store.DuplicateSendDetector;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.ReplayMessagesDecoder;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;

/**
 * Replays messages from history into a queue. The first request starts a replay, and each further request advances it.
 * Event loop only.
 *
 * <p>A replay takes its number from the message numbers and stops before it, so it never reads its own output. It is
 * journaled as a producer whose sequences are the numbers of the replayed messages. After a lost response, a crash or a
 * failover it therefore continues after the last one, without duplicates.
 */
public final class ReplayRequestHandler implements ClientRequestHandler {
    /** The maximum number of concurrently running replays. */
    private static final int LIMIT = 16;

    /** The maximum number of cached log cursors. Other replays have to search for their position. */
    private static final int CURSOR_LIMIT = 64;

    private final ReplayDependencies dependencies;
    private final IndexedJournal log;
    private final boolean isDurable;
    private final EpochClock clock;
    private final AdminResponseEncoder frames = new AdminResponseEncoder();
    private final Map<Long, HistoryReplayStep> steps = new HashMap<>();
    private final Map<Long, ReplayCursor> cursors = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, ReplayCursor> eldest) {
            return size() > CURSOR_LIMIT;
        }
    };

    /** @param isDurable whether there is a log on disk */
    public ReplayRequestHandler(
            ReplayDependencies dependencies, IndexedJournal log, boolean isDurable, EpochClock clock) {
        this.dependencies = dependencies;
        this.log = log;
        this.isDurable = isDurable;
        this.clock = clock;
    }

    /** The collaborators of a replay. */
    public record ReplayDependencies(
            BrokerState state, ProducerThrottle throttle, BrokerEventLoop loop, ResponseSender responses) {}

    /** A replay's cached cursor, with the source and selector for which it is valid. */
    private record ReplayCursor(PermissionScope source, String selector, MessageHistoryReader past) {
        boolean isFor(ReplayParameters wanted) {
            return source.equals(wanted.source()) && selector.equals(wanted.selector());
        }
    }

    /**
     * A replay request.
     *
     * @param replay the replay number; 0 to start a new one
     * @param after the number of a message that the replay has passed; 0 if unknown
     * @param toMs the end of the arrival time range; 0 for now
     */
    record ReplayParameters(
            long request,
            long replay,
            long after,
            long fromMs,
            long toMs,
            PermissionScope source,
            String selector,
            String target) {}

    @Override
    public boolean handle(BrokerConnection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
        if (header.templateId() != ReplayMessagesDecoder.TEMPLATE_ID) {
            return false;
        }
        ReplayMessagesDecoder frame = new ReplayMessagesDecoder().wrapAndApplyHeader(buffer, offset, header);
        boolean isTopic = EnumFieldDecoder.of(frame::kind, DestinationKind.NULL_VAL) == DestinationKind.TOPIC;
        String source = frame.source();
        ReplayParameters wanted = new ReplayParameters(
                frame.request(),
                frame.replay(),
                frame.afterMessage(),
                frame.fromMs(),
                frame.toMs(),
                isTopic ? PermissionScope.topic(source) : PermissionScope.queue(source),
                frame.selector(),
                frame.target());
        String nameText = frame.name();
        try {
            MessageSelector selector =
                    dependencies.responses().failureGuard().get(connection, () -> validate(connection, wanted));
            ResumableReplayName name = new ResumableReplayName(dependencies.state(), wanted, nameText);
            if (frame.forget() == 1) {
                name.forget(wanted.replay());
                respond(
                        connection,
                        wanted.request(),
                        0,
                        new BulkMessageOperations.BulkCursor(wanted.replay(), 0, 0),
                        true);
            } else if (wanted.replay() != 0) {
                name.keep();
                advance(connection, wanted, selector);
            } else if (isKnown(name.replay())) {
                respond(
                        connection,
                        wanted.request(),
                        1,
                        new BulkMessageOperations.BulkCursor(name.replay(), 0, 0),
                        false);
            } else {
                begin(connection, wanted, selector, name);
            }
        } catch (RequestRejectedException e) {
            dependencies.responses().reject(connection, wanted.request(), e);
        }
        return true;
    }

    private MessageSelector validate(BrokerConnection connection, ReplayParameters wanted)
            throws RequestRejectedException {
        connection.permissions().require(Permission.ADMINISTER, wanted.source());
        connection.permissions().require(Permission.ADMINISTER, PermissionScope.queue(wanted.target()));
        MessageSelector selector = SelectorTextParser.parse(wanted.selector());
        requireDestinations(wanted);
        return selector;
    }

    private void requireDestinations(ReplayParameters wanted) throws RequestRejectedException {
        String name = wanted.source().name();
        boolean isTopic = wanted.source().kind() == PermissionScope.Kind.TOPIC;
        if (TemporaryDestinations.isTemporary(name) || TemporaryDestinations.isTemporary(wanted.target())) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "temporary destinations do not support replay: source=" + wanted.source() + " target="
                            + wanted.target());
        }
        if (isTopic && NamePattern.isPattern(name)) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION, "cannot replay a topic wildcard, specify a topic: topic=" + name);
        }
        boolean isKnown = isTopic
                ? dependencies.state().destinations().findTopic(name) != null
                : dependencies.state().destinations().findQueue(name) != null;
        if (!isKnown) {
            throw new RequestRejectedException(
                    ErrorCode.NO_SUCH_DESTINATION, "no such destination: name=" + wanted.source());
        }
        if (dependencies.state().destinations().findQueue(wanted.target()) == null) {
            throw new RequestRejectedException(ErrorCode.NO_SUCH_DESTINATION, "no such queue: name=" + wanted.target());
        }
    }

    private boolean isKnown(long replay) {
        DuplicateSendDetector producers = dependencies.state().producers();
        return replay != 0 && producers.lastSequence(replay) != 0 && producers.lastSequence(endOf(replay)) != 0;
    }

    private void begin(
            BrokerConnection connection, ReplayParameters wanted, MessageSelector selector, ResumableReplayName name)
            throws RequestRejectedException {
        long nowMs = clock.time();
        if (!isDurable) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "in-memory broker keeps no history");
        }
        requirePast("from", wanted.fromMs(), nowMs);
        requirePast("to", wanted.toMs(), nowMs);
        if (wanted.toMs() != 0 && wanted.toMs() <= wanted.fromMs()) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE,
                    "replay ends before it begins: from=" + text(wanted.fromMs()) + " to=" + text(wanted.toMs()));
        }
        MessageAges ages = dependencies.state().destinations().targets().ages();
        // Sequence 0 stands for an unknown producer.
        long after = Math.max(1, ages.lastNumberBefore(wanted.fromMs()));
        MessageHistoryReader.requireComplete(dependencies.state().history(), source(wanted), after);
        MessageHistoryReader history = open(wanted, selector, after);
        DuplicateSendDetector producers = dependencies.state().producers();
        long replay = dependencies.state().publisher().takeNumber();
        cursors.put(replay, new ReplayCursor(wanted.source(), wanted.selector(), history));
        long last = wanted.toMs() == 0 ? replay : ages.lastNumberBefore(wanted.toMs());
        note(replay, after);
        note(endOf(replay), Math.min(replay, last));
        producers.abandon(replay);
        producers.abandon(endOf(replay));
        name.assign(replay);
        connection
                .permissions()
                .audit(
                        "replayed",
                        "destination",
                        wanted.source(),
                        "target",
                        PermissionScope.queue(wanted.target()),
                        "from",
                        text(wanted.fromMs()),
                        "replay",
                        replay);
        respond(connection, wanted.request(), 0, new BulkMessageOperations.BulkCursor(replay, 0, after), false);
    }

    private static void requirePast(String what, long timeMs, long nowMs) throws RequestRejectedException {
        if (timeMs < 0 || timeMs > nowMs) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE,
                    "time is not in the past: " + what + "=" + text(timeMs) + " now=" + text(nowMs));
        }
    }

    private static String text(long timeMs) {
        return Instant.ofEpochMilli(timeMs).toString();
    }

    private MessageHistoryReader open(ReplayParameters wanted, MessageSelector selector, long after)
            throws RequestRejectedException {
        SendDestination source = source(wanted);
        MessageHistoryReader.requireRetained(dependencies.state().history(), source, after);
        return new MessageHistoryReader(log, dependencies.state().history(), source, selector, after);
    }

    private SendDestination source(ReplayParameters wanted) throws RequestRejectedException {
        return dependencies
                .state()
                .destinations()
                .target(wanted.source().name(), isOfQueue(wanted), DestinationAuthorizer.BROKER);
    }

    private static boolean isOfQueue(ReplayParameters wanted) {
        return wanted.source().kind() == PermissionScope.Kind.QUEUE;
    }

    /** Rejects a replay whose source was deleted since it began, even if there is another of that name. */
    void requireSource(ReplayParameters wanted) throws RequestRejectedException {
        if (dependencies
                        .state()
                        .history()
                        .deletedUpTo(isOfQueue(wanted), wanted.source().name())
                > wanted.replay()) {
            throw new RequestRejectedException(
                    ErrorCode.NO_SUCH_DESTINATION, "source was deleted: name=" + wanted.source());
        }
    }

    long nowMs() {
        return clock.time();
    }

    /** Records that a replay has processed the messages up to a number. */
    void notePassed(long replay, long number) {
        if (number > dependencies.state().producers().lastSequence(replay)) {
            note(replay, number);
        }
    }

    /** Returns the producer id whose sequence journals the replay's last message number. */
    private static long endOf(long replay) {
        return -replay;
    }

    private void note(long producer, long sequence) {
        dependencies.state().effects().producerAdvanced(producer, sequence);
        dependencies
                .state()
                .producers()
                .advance(producer, sequence, dependencies.state().effects().lastPosition());
    }

    private void advance(BrokerConnection connection, ReplayParameters wanted, MessageSelector selector)
            throws RequestRejectedException {
        DuplicateSendDetector producers = dependencies.state().producers();
        long replayed = producers.lastSequence(wanted.replay());
        long last = producers.lastSequence(endOf(wanted.replay()));
        if (!isKnown(wanted.replay())) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE,
                    "no such replay, or it has expired; start a new one: replay=" + wanted.replay());
        }
        HistoryReplayStep former = steps.remove(wanted.replay());
        if (former != null) {
            former.supersede();
        }
        if (steps.size() >= LIMIT) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED, "too many concurrent replays: limit=" + LIMIT);
        }
        producers.abandon(wanted.replay());
        producers.abandon(endOf(wanted.replay()));
        ReplayCursor place = cursors.remove(wanted.replay());
        long after = Math.max(replayed, wanted.after());
        if (after >= last) {
            if (place != null) {
                place.past().close();
            }
            respond(
                    connection,
                    wanted.request(),
                    0,
                    new BulkMessageOperations.BulkCursor(wanted.replay(), 0, after),
                    true);
            return;
        }
        requireSource(wanted);
        MessageHistoryReader history =
                place != null && place.isFor(wanted) ? place.past() : open(wanted, selector, after);
        HistoryReplayStep step = new HistoryReplayStep(dependencies, this, connection, wanted, history, last);
        steps.put(wanted.replay(), step);
        step.schedule();
    }

    /** Responds to the client when a step has finished its share. */
    void onDone(BrokerConnection connection, ReplayParameters wanted, long count, MessageHistoryReader history) {
        if (!history.isAtEnd()) {
            cursors.put(wanted.replay(), new ReplayCursor(wanted.source(), wanted.selector(), history));
        }
        BulkMessageOperations.BulkCursor place =
                new BulkMessageOperations.BulkCursor(wanted.replay(), 0, history.number());
        respond(connection, wanted.request(), count, place, history.isAtEnd());
    }

    /** Unregisters a finished or failed step. */
    void onEnded(HistoryReplayStep step, long replay) {
        steps.remove(replay, step);
    }

    private void respond(
            BrokerConnection connection,
            long request,
            long count,
            BulkMessageOperations.BulkCursor place,
            boolean isComplete) {
        dependencies
                .responses()
                .whenDurable(
                        connection,
                        peer -> frames.handled(
                                peer, request, new BulkMessageOperations.BulkResult(count, 0), place, isComplete));
    }
}
