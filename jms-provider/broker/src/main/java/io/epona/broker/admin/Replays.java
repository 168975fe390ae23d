package io.epona.broker.admin;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.KnownValue;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.Throttle;
import io.epona.broker.destination.Requester;
import io.epona.broker.destination.Selectors;
import io.epona.broker.destination.Target;
import io.epona.broker.destination.TemporaryDestinations;
import io.epona.broker.inbound.RequestHandler;
import io.epona.broker.index.IndexedLog;
import io.epona.broker.past.HistoryReader;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.selector.Selector;
import io.epona.broker.session.Answers;
import io.epona.broker.session.Connection;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.store.Producers;
import io.epona.broker.users.Right;
import io.epona.broker.users.Scope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.ReplayMessagesDecoder;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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
public final class Replays implements RequestHandler {
    /** The maximum number of concurrently running replays. */
    private static final int LIMIT = 16;

    /** The maximum number of cached log cursors. Other replays have to search for their position. */
    private static final int PLACE_LIMIT = 64;

    private final Means means;
    private final IndexedLog log;
    private final boolean isDurable;
    private final EpochClock clock;
    private final AdministrationFrames frames = new AdministrationFrames();
    private final Map<Long, ReplayStep> steps = new HashMap<>();
    private final Map<Long, Place> places = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Place> eldest) {
            return size() > PLACE_LIMIT;
        }
    };

    /** @param isDurable whether there is a log on disk */
    public Replays(Means means, IndexedLog log, boolean isDurable, EpochClock clock) {
        this.means = means;
        this.log = log;
        this.isDurable = isDurable;
        this.clock = clock;
    }

    /** The collaborators of a replay. */
    public record Means(BrokerState state, Throttle throttle, BrokerLoop loop, Answers answers) {}

    /** A replay's cached cursor, with the source and selector for which it is valid. */
    private record Place(Scope source, String selector, HistoryReader past) {
        boolean isFor(Wanted wanted) {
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
    record Wanted(
            long request,
            long replay,
            long after,
            long fromMs,
            long toMs,
            Scope source,
            String selector,
            String target) {}

    @Override
    public boolean handle(Connection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
        if (header.templateId() != ReplayMessagesDecoder.TEMPLATE_ID) {
            return false;
        }
        ReplayMessagesDecoder frame = new ReplayMessagesDecoder().wrapAndApplyHeader(buffer, offset, header);
        boolean isTopic = KnownValue.of(frame::kind, DestinationKind.NULL_VAL) == DestinationKind.TOPIC;
        String source = frame.source();
        Wanted wanted = new Wanted(
                frame.request(),
                frame.replay(),
                frame.afterMessage(),
                frame.fromMs(),
                frame.toMs(),
                isTopic ? Scope.topic(source) : Scope.queue(source),
                frame.selector(),
                frame.target());
        String nameText = frame.name();
        try {
            Selector selector = means.answers().containment().get(connection, () -> validate(connection, wanted));
            ReplayName name = new ReplayName(means.state(), wanted, nameText);
            if (frame.forget() == 1) {
                name.forget(wanted.replay());
                answer(connection, wanted.request(), 0, new MessageSweeps.Place(wanted.replay(), 0, 0), true);
            } else if (wanted.replay() != 0) {
                name.keep(clock.time());
                goOn(connection, wanted, selector);
            } else if (isKnown(name.replay())) {
                answer(connection, wanted.request(), 1, new MessageSweeps.Place(name.replay(), 0, 0), false);
            } else {
                begin(connection, wanted, selector, name);
            }
        } catch (RefusedException e) {
            means.answers().refuse(connection, wanted.request(), e);
        }
        return true;
    }

    private Selector validate(Connection connection, Wanted wanted) throws RefusedException {
        connection.permissions().require(Right.ADMINISTER, wanted.source());
        connection.permissions().require(Right.ADMINISTER, Scope.queue(wanted.target()));
        Selector selector = Selectors.parse(wanted.selector());
        requireDestinations(wanted);
        return selector;
    }

    private void requireDestinations(Wanted wanted) throws RefusedException {
        String name = wanted.source().name();
        boolean isTopic = wanted.source().kind() == Scope.Kind.TOPIC;
        if (TemporaryDestinations.isTemporary(name) || TemporaryDestinations.isTemporary(wanted.target())) {
            throw new RefusedException(
                    ErrorCode.INVALID_DESTINATION,
                    "temporary destinations do not support replay: source=" + wanted.source() + " target=" + wanted.target());
        }
        if (isTopic && NamePattern.isPattern(name)) {
            throw new RefusedException(
                    ErrorCode.INVALID_DESTINATION, "cannot replay a topic wildcard, specify a topic: topic=" + name);
        }
        boolean isKnown = isTopic
                ? means.state().destinations().findTopic(name) != null
                : means.state().destinations().findQueue(name) != null;
        if (!isKnown) {
            throw new RefusedException(ErrorCode.NO_SUCH_DESTINATION, "no such destination: name=" + wanted.source());
        }
        if (means.state().destinations().findQueue(wanted.target()) == null) {
            throw new RefusedException(ErrorCode.NO_SUCH_DESTINATION, "no such queue: name=" + wanted.target());
        }
    }

    private boolean isKnown(long replay) {
        Producers producers = means.state().producers();
        return replay != 0 && producers.lastSequence(replay) != 0 && producers.lastSequence(endOf(replay)) != 0;
    }

    private void begin(Connection connection, Wanted wanted, Selector selector, ReplayName name)
            throws RefusedException {
        long nowMs = clock.time();
        if (!isDurable) {
            throw new RefusedException(ErrorCode.ILLEGAL_STATE, "in-memory broker keeps no history");
        }
        requirePast("from", wanted.fromMs(), nowMs);
        requirePast("to", wanted.toMs(), nowMs);
        if (wanted.toMs() != 0 && wanted.toMs() <= wanted.fromMs()) {
            throw new RefusedException(
                    ErrorCode.ILLEGAL_STATE,
                    "replay ends before it begins: from=" + text(wanted.fromMs()) + " to=" + text(wanted.toMs()));
        }
        // Sequence 0 stands for an unknown producer.
        long after = Math.max(1, TimeUnit.MILLISECONDS.toMicros(wanted.fromMs()));
        HistoryReader past = open(wanted, selector, after);
        Producers producers = means.state().producers();
        long replay = means.state().publisher().takeNumber();
        places.put(replay, new Place(wanted.source(), wanted.selector(), past));
        long last = wanted.toMs() == 0 ? replay : TimeUnit.MILLISECONDS.toMicros(wanted.toMs());
        note(replay, after);
        note(endOf(replay), Math.min(replay, last));
        producers.abandon(replay, nowMs);
        producers.abandon(endOf(replay), nowMs);
        name.give(replay, nowMs);
        connection
                .permissions()
                .note(
                        "replayed",
                        "destination",
                        wanted.source(),
                        "target",
                        Scope.queue(wanted.target()),
                        "from",
                        text(wanted.fromMs()),
                        "replay",
                        replay);
        answer(connection, wanted.request(), 0, new MessageSweeps.Place(replay, 0, after), false);
    }

    private static void requirePast(String what, long timeMs, long nowMs) throws RefusedException {
        if (timeMs < 0 || timeMs > nowMs) {
            throw new RefusedException(
                    ErrorCode.ILLEGAL_STATE,
                    "time is not in the past: " + what + "=" + text(timeMs) + " now=" + text(nowMs));
        }
    }

    private static String text(long timeMs) {
        return Instant.ofEpochMilli(timeMs).toString();
    }

    private HistoryReader open(Wanted wanted, Selector selector, long after) throws RefusedException {
        Target source =
                means.state().destinations().target(wanted.source().name(), isOfQueue(wanted), Requester.BROKER);
        HistoryReader.requireComplete(means.state().history(), source, after);
        return new HistoryReader(log, means.state().history(), source, selector, after);
    }

    private static boolean isOfQueue(Wanted wanted) {
        return wanted.source().kind() == Scope.Kind.QUEUE;
    }

    /** Rejects a replay whose source was deleted since it began, even if there is another of that name. */
    void requireSource(Wanted wanted) throws RefusedException {
        if (means.state()
                        .history()
                        .deletedUpTo(isOfQueue(wanted), wanted.source().name())
                > wanted.replay()) {
            throw new RefusedException(ErrorCode.NO_SUCH_DESTINATION, "source was deleted: name=" + wanted.source());
        }
    }

    long nowMs() {
        return clock.time();
    }

    /** Records that a replay has processed the messages up to a number. */
    void notePassed(long replay, long number) {
        if (number > means.state().producers().lastSequence(replay)) {
            note(replay, number);
        }
    }

    /** Returns the producer id whose sequence journals the replay's last message number. */
    private static long endOf(long replay) {
        return -replay;
    }

    private void note(long producer, long sequence) {
        means.state().effects().producerAdvanced(producer, sequence);
        means.state()
                .producers()
                .advance(producer, sequence, means.state().effects().lastPosition());
    }

    private void goOn(Connection connection, Wanted wanted, Selector selector) throws RefusedException {
        Producers producers = means.state().producers();
        long replayed = producers.lastSequence(wanted.replay());
        long last = producers.lastSequence(endOf(wanted.replay()));
        if (!isKnown(wanted.replay())) {
            throw new RefusedException(
                    ErrorCode.ILLEGAL_STATE,
                    "no such replay, or it has expired; start a new one: replay=" + wanted.replay());
        }
        ReplayStep former = steps.remove(wanted.replay());
        if (former != null) {
            former.giveWay();
        }
        if (steps.size() >= LIMIT) {
            throw new RefusedException(ErrorCode.RESOURCES_EXHAUSTED, "too many concurrent replays: limit=" + LIMIT);
        }
        producers.abandon(wanted.replay(), clock.time());
        producers.abandon(endOf(wanted.replay()), clock.time());
        Place place = places.remove(wanted.replay());
        long after = Math.max(replayed, wanted.after());
        if (after >= last) {
            if (place != null) {
                place.past().close();
            }
            answer(connection, wanted.request(), 0, new MessageSweeps.Place(wanted.replay(), 0, after), true);
            return;
        }
        requireSource(wanted);
        HistoryReader past = place != null && place.isFor(wanted) ? place.past() : open(wanted, selector, after);
        ReplayStep step = new ReplayStep(means, this, connection, wanted, past, last);
        steps.put(wanted.replay(), step);
        step.schedule();
    }

    /** Responds to the client when a step has finished its share. */
    void onDone(Connection connection, Wanted wanted, long count, HistoryReader past) {
        if (!past.isAtEnd()) {
            places.put(wanted.replay(), new Place(wanted.source(), wanted.selector(), past));
        }
        MessageSweeps.Place place = new MessageSweeps.Place(wanted.replay(), 0, past.number());
        answer(connection, wanted.request(), count, place, past.isAtEnd());
    }

    /** Unregisters a finished or failed step. */
    void onEnded(ReplayStep step, long replay) {
        steps.remove(replay, step);
    }

    private void answer(
            Connection connection, long request, long count, MessageSweeps.Place place, boolean isComplete) {
        means.answers()
                .whenDurable(
                        connection,
                        peer -> frames.handled(peer, request, new MessageSweeps.Outcome(count, 0), place, isComplete));
    }
}
