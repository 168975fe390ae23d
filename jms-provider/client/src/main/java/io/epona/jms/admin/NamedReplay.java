package io.epona.jms.admin;

import io.epona.jms.link.Administration;
import io.epona.jms.link.Administration.Handled;
import io.epona.jms.link.Administration.Place;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import java.util.function.LongConsumer;

/**
 * A replay that the broker knows by a name until it is finished, or was left alone for as long as {@link
 * EponaAdmin#continueReplay} says. A broker before wire protocol version 12 keeps no names. Any thread, as {@link EponaAdmin}.
 */
public final class NamedReplay {
    private final Administration administration;
    private final Administration.Past past;

    /**
     * What {@link NamedReplay#begin} has come to.
     *
     * @param number of the replay
     * @param isResumed whether it was begun earlier, and has the times of then
     */
    public record Start(long number, boolean isResumed) {}

    NamedReplay(Administration administration, String name, Replay replay) {
        this.administration = administration;
        past = new Administration.Past(
                replay.isOfQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC,
                replay.source(),
                replay.from().toEpochMilli(),
                replay.to() == null ? 0 : replay.to().toEpochMilli(),
                replay.selector(),
                replay.target(),
                name);
    }

    /**
     * Finds the unfinished replay of this name, or begins one; does none of it.
     *
     * @throws JMSException as {@link EponaAdmin#replay}
     */
    public Start begin() throws JMSException {
        Handled handled = administration.replay(past, Place.START);
        return new Start(handled.place().lastMessage(), handled.count() != 0);
    }

    /**
     * Does what is left of a replay, and then frees the name if it stands for that one.
     *
     * @param number of the replay
     * @param progress is told now and then how many have come since this call
     * @return how many came
     */
    public long finish(long number, LongConsumer progress) throws JMSException {
        long count = 0;
        Place place = new Place(number, 0, 0);
        boolean isComplete = false;
        while (!isComplete) {
            Handled handled = administration.replay(past, place);
            count += handled.count();
            place = handled.place();
            isComplete = handled.isComplete();
            progress.accept(count);
        }
        // The name outlives the last message: a program that never heard of the end would else replay all of them
        // twice.
        forget(number);
        return count;
    }

    /** Gives up the unfinished replay of this name, if there is one, so that {@link #begin} begins another. */
    public void forget() throws JMSException {
        forget(0);
    }

    private void forget(long number) throws JMSException {
        if (!past.name().isEmpty()) {
            administration.forgetReplay(past, number);
        }
    }
}
