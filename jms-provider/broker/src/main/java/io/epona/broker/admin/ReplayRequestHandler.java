package io.epona.broker.admin;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.destination.policy.DestinationAuthorizer;
import io.epona.broker.history.search.MessageHistoryReader;
import io.epona.broker.message.MessageAges;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.concurrent.EpochClock;

/**
 * Replays messages from history into a queue. The first request starts a replay, and each further request advances it.
 * Event loop only.
 *
 * <p>A replay takes its number from the message numbers and stops before it, so it never reads its own output. It is
 * journaled as a producer whose sequences are the numbers of the replayed messages. After a lost response, a crash or a
 * failover it therefore continues after the last one, without duplicates.
 */
public final class ReplayRequestHandler {
    /** The maximum number of concurrently running replays. */
    private static final int LIMIT = 16;

    /** The maximum number of cached log cursors. Other replays have to search for their position. */
    private static final int CURSOR_LIMIT = 64;

    private final DestinationRegistry destinations;
    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final MessageAges ages;
    private final SentMessageRouter router;
    private final DuplicateSendDetector duplicateDetector;
    private final MessageHistoryMetadata metadata;
    private final ProducerThrottle throttle;
    private final BrokerEventLoop loop;
    private final IndexedJournal log;
    private final boolean isDurable;
    private final EpochClock clock;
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
            DestinationRegistry destinations,
            JournalEffectWriter effects,
            MessageNumberSequence numbers,
            MessageAges ages,
            SentMessageRouter router,
            DuplicateSendDetector duplicateDetector,
            MessageHistoryMetadata metadata,
            ProducerThrottle throttle,
            BrokerEventLoop loop,
            IndexedJournal log,
            boolean isDurable,
            EpochClock clock) {
        this.destinations = destinations;
        this.effects = effects;
        this.numbers = numbers;
        this.ages = ages;
        this.router = router;
        this.duplicateDetector = duplicateDetector;
        this.metadata = metadata;
        this.throttle = throttle;
        this.loop = loop;
        this.log = log;
        this.isDurable = isDurable;
        this.clock = clock;
    }

    /** A replay's cached cursor, with the source and selector for which it is valid. */
    private record ReplayCursor(PermissionScope source, String selector, MessageHistoryReader historyReader) {
        boolean isFor(ReplayParameters parameters) {
            return source.equals(parameters.source()) && selector.equals(parameters.selector());
        }
    }

    /**
     * A replay request.
     *
     * @param replay the replay number; 0 to start a new one
     * @param after the number of a message that the replay has passed; 0 if unknown
     * @param toMs the end of the arrival time range; 0 for now
     */
    public record ReplayParameters(
            long replay, long after, long fromMs, long toMs, PermissionScope source, String selector, String target) {}

    /**
     * Starts a replay, or advances it by one step.
     *
     * @param nameText under which the replay can be resumed; empty for none
     * @param isToBeForgotten whether only to release the name
     */
    public void replay(AdminRequest request, ReplayParameters parameters, String nameText, boolean isToBeForgotten)
            throws RequestRejectedException {
        MessageSelector selector = request.get(() -> validate(request, parameters));
        ResumableReplayName name =
                new ResumableReplayName(destinations, effects, duplicateDetector, parameters, nameText);
        if (isToBeForgotten) {
            name.forget(parameters.replay());
            request.respondWhenDurable(BulkResult.ofHistory(0, parameters.replay(), 0, true));
        } else if (parameters.replay() != 0) {
            name.keep();
            advance(request, parameters, selector);
        } else if (isKnown(name.replay())) {
            request.respondWhenDurable(BulkResult.ofHistory(1, name.replay(), 0, false));
        } else {
            begin(request, parameters, selector, name);
        }
    }

    private MessageSelector validate(AdminRequest request, ReplayParameters parameters)
            throws RequestRejectedException {
        request.authorizer().require(Permission.ADMINISTER, parameters.source());
        request.require(Permission.ADMINISTER, PermissionScope.queue(parameters.target()));
        request.authorizer().shards().checkRead(parameters.source().name(), isOfQueue(parameters));
        MessageSelector selector = SelectorTextParser.parseNew(parameters.selector());
        requireDestinations(parameters);
        return selector;
    }

    private void requireDestinations(ReplayParameters parameters) throws RequestRejectedException {
        String name = parameters.source().name();
        boolean isTopic = parameters.source().kind() == PermissionScope.Kind.TOPIC;
        if (TemporaryDestinations.isTemporary(name) || TemporaryDestinations.isTemporary(parameters.target())) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "temporary destinations do not support replay: source=" + parameters.source() + " target="
                            + parameters.target());
        }
        if (isTopic && NamePattern.isPattern(name)) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION, "cannot replay a topic wildcard, specify a topic: topic=" + name);
        }
        boolean isKnown = isTopic ? destinations.findTopic(name) != null : destinations.findQueue(name) != null;
        if (!isKnown) {
            throw new RequestRejectedException(
                    ErrorCode.NO_SUCH_DESTINATION, "no such destination: name=" + parameters.source());
        }
        DestinationAdminHandler.requireQueue(destinations, parameters.target());
    }

    private boolean isKnown(long replay) {
        return replay != 0
                && duplicateDetector.lastSequence(replay) != 0
                && duplicateDetector.lastSequence(endOf(replay)) != 0;
    }

    private void begin(
            AdminRequest request, ReplayParameters parameters, MessageSelector selector, ResumableReplayName name)
            throws RequestRejectedException {
        long nowMs = clock.time();
        if (!isDurable) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "in-memory broker keeps no history");
        }
        requirePast("from", parameters.fromMs(), nowMs);
        requirePast("to", parameters.toMs(), nowMs);
        if (parameters.toMs() != 0 && parameters.toMs() <= parameters.fromMs()) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE,
                    "replay ends before it begins: from=" + text(parameters.fromMs()) + " to="
                            + text(parameters.toMs()));
        }
        // Sequence 0 stands for an unknown producer.
        long after = Math.max(1, ages.lastNumberBefore(parameters.fromMs()));
        MessageHistoryReader.requireComplete(metadata, source(parameters), after);
        MessageHistoryReader history = open(parameters, selector, after);
        long replay = numbers.takeWithWatermark();
        cursors.put(replay, new ReplayCursor(parameters.source(), parameters.selector(), history));
        long last = parameters.toMs() == 0 ? replay : ages.lastNumberBefore(parameters.toMs());
        note(replay, after);
        note(endOf(replay), Math.min(replay, last));
        duplicateDetector.abandon(replay);
        duplicateDetector.abandon(endOf(replay));
        name.assign(replay);
        request.authorizer()
                .audit(
                        "replayed",
                        "destination",
                        parameters.source(),
                        "target",
                        PermissionScope.queue(parameters.target()),
                        "from",
                        text(parameters.fromMs()),
                        "replay",
                        replay);
        request.respondWhenDurable(BulkResult.ofHistory(0, replay, after, false));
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

    private MessageHistoryReader open(ReplayParameters parameters, MessageSelector selector, long after)
            throws RequestRejectedException {
        SendDestination source = source(parameters);
        MessageHistoryReader.requireRetained(metadata, source, after);
        return new MessageHistoryReader(log, metadata, source, selector, after);
    }

    private SendDestination source(ReplayParameters parameters) throws RequestRejectedException {
        return destinations.target(parameters.source().name(), isOfQueue(parameters), DestinationAuthorizer.BROKER);
    }

    private static boolean isOfQueue(ReplayParameters parameters) {
        return parameters.source().kind() == PermissionScope.Kind.QUEUE;
    }

    /** Rejects a replay whose source was deleted since it began, even if there is another of that name. */
    void requireSource(ReplayParameters parameters) throws RequestRejectedException {
        if (metadata.deletedUpTo(isOfQueue(parameters), parameters.source().name()) > parameters.replay()) {
            throw new RequestRejectedException(
                    ErrorCode.NO_SUCH_DESTINATION, "source was deleted: name=" + parameters.source());
        }
    }

    long nowMs() {
        return clock.time();
    }

    /** Records that a replay has processed the messages up to a number. */
    void notePassed(long replay, long number) {
        if (number > duplicateDetector.lastSequence(replay)) {
            note(replay, number);
        }
    }

    /** Returns the producer id whose sequence journals the replay's last message number. */
    private static long endOf(long replay) {
        return -replay;
    }

    private void note(long producer, long sequence) {
        effects.producerAdvanced(producer, sequence);
        duplicateDetector.advance(producer, sequence, effects.lastPosition());
    }

    private void advance(AdminRequest request, ReplayParameters parameters, MessageSelector selector)
            throws RequestRejectedException {
        long replayed = duplicateDetector.lastSequence(parameters.replay());
        long last = duplicateDetector.lastSequence(endOf(parameters.replay()));
        if (!isKnown(parameters.replay())) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE,
                    "no such replay, or it has expired; start a new one: replay=" + parameters.replay());
        }
        HistoryReplayStep former = steps.remove(parameters.replay());
        if (former != null) {
            former.supersede();
        }
        if (steps.size() >= LIMIT) {
            throw new RequestRejectedException(
                    ErrorCode.RESOURCES_EXHAUSTED, "too many concurrent replays: limit=" + LIMIT);
        }
        duplicateDetector.abandon(parameters.replay());
        duplicateDetector.abandon(endOf(parameters.replay()));
        ReplayCursor cursor = cursors.remove(parameters.replay());
        long after = Math.max(replayed, parameters.after());
        if (after >= last) {
            if (cursor != null) {
                cursor.historyReader().close();
            }
            request.respondWhenDurable(BulkResult.ofHistory(0, parameters.replay(), after, true));
            return;
        }
        requireSource(parameters);
        MessageHistoryReader history =
                cursor != null && cursor.isFor(parameters) ? cursor.historyReader() : open(parameters, selector, after);
        HistoryReplayStep step = new HistoryReplayStep(
                destinations,
                effects,
                router,
                duplicateDetector,
                throttle,
                loop,
                this,
                request,
                parameters,
                history,
                last);
        steps.put(parameters.replay(), step);
        step.schedule();
    }

    /** Responds to the client when a step has finished its share. */
    void onDone(AdminRequest request, ReplayParameters parameters, long count, MessageHistoryReader history) {
        if (!history.isAtEnd()) {
            cursors.put(parameters.replay(), new ReplayCursor(parameters.source(), parameters.selector(), history));
        }
        request.respondWhenDurable(
                BulkResult.ofHistory(count, parameters.replay(), history.number(), history.isAtEnd()));
    }

    /** Unregisters a finished or failed step. */
    void onEnded(HistoryReplayStep step, long replay) {
        steps.remove(replay, step);
    }
}
