package io.epona.jms.session;

import static io.epona.jms.session.LinkAction.APPEND;
import static io.epona.jms.session.LinkAction.FAIL;
import static io.epona.jms.session.LinkAction.GO;
import static io.epona.jms.session.LinkAction.KEEP;
import static io.epona.jms.session.LinkAction.SKIP;
import static io.epona.jms.session.LinkAction.WAIT;

import java.util.List;

/**
 * The kinds of calls that depend on a session's link, and the table of what each does in each state. The columns are
 * those of {@link LinkState}: down, overdue, opening, replaying, up, failed, removed.
 */
public enum LinkCall {
    /** A commit, an explicit acknowledgement, an XA start, a new consumer, or the wait for any response. */
    EXCHANGE(WAIT, FAIL, WAIT, WAIT, GO, FAIL, FAIL),
    /**
     * A rollback or a new consumer on one of several shards, which the others need not wait for. Without shards, an
     * exchange.
     */
    SHARD_EXCHANGE(SKIP, SKIP, WAIT, WAIT, GO, FAIL, SKIP),
    /**
     * The application's send, before it is accepted. It is kept only if the resend buffer has room, and waits
     * otherwise.
     */
    SEND(KEEP, FAIL, KEEP, KEEP, GO, FAIL, FAIL),
    /** An accepted send, or the end of an XA branch. These frames keep their order over a reconnect. */
    ORDERED_FRAME(KEEP, KEEP, KEEP, APPEND, GO, KEEP, KEEP),
    /** A repeatable request, which follows the ordered frames. */
    REQUEST_FRAME(KEEP, KEEP, KEEP, KEEP, GO, KEEP, KEEP),
    /** An acknowledgement or the opening of a consumer, which precede the ordered frames. */
    CONSUMER_FRAME(KEEP, KEEP, GO, GO, GO, KEEP, KEEP),
    /** A poll for messages, or another call that is only worth making, and waiting for, while the link is up. */
    POLL(SKIP, SKIP, SKIP, SKIP, GO, SKIP, SKIP),
    /** The wait for the response to a close, which changes nothing while the link is down. */
    CLOSE(SKIP, SKIP, GO, GO, GO, SKIP, SKIP),
    /** A wait that this broker's outage does not end, as for completion listeners or another shard. */
    LOCAL_WAIT(WAIT, WAIT, WAIT, WAIT, GO, FAIL, FAIL);

    private final List<LinkAction> actions;

    LinkCall(LinkAction... actions) {
        this.actions = List.of(actions);
    }

    /**
     * Whether its wait for a response ends early on a silent shard that the session does not
     * {@linkplain SessionLink#setNeeded need}.
     */
    boolean isOptional() {
        return this == SHARD_EXCHANGE || this == POLL || this == CLOSE;
    }

    LinkAction actionIn(LinkState state) {
        return actions.get(state.ordinal());
    }
}
