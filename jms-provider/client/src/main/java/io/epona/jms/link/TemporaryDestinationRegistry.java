package io.epona.jms.link;

import io.epona.jms.receive.SessionRequestEncoder;
import io.epona.jms.session.CloseDeadline;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.TemporaryNames;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.JMSException;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * Creates, deletes and tracks the temporary destinations of a connection. They outlive the application's sessions, so
 * an internal session sends the requests. Any thread; blocking methods are marked, and wait through an outage.
 */
public final class TemporaryDestinationRegistry {
    /** The response is not awaited: if the destination is rejected, so is every later use of it. */
    private static final int NO_REQUEST = 0;

    private final Opener opener;
    private final IntSupplier shard;
    private final BooleanSupplier isConnected;
    private final BooleanSupplier countsUsage;
    /** Makes the names unique. It is not the connection id, which other clients must not learn. */
    private final UUID owner = UUID.randomUUID();

    private final AtomicLong lastNumber = new AtomicLong();
    private final AtomicLong reopenCount = new AtomicLong();
    private final Set<Name> names = ConcurrentHashMap.newKeySet();
    private final AtomicReference<Spare> spare = new AtomicReference<>();
    private final ReentrantLock opening = new ReentrantLock();
    private ClientSession session;

    /** Opens the internal session. */
    interface Opener {
        ClientSession open() throws JMSException;
    }

    /** @param countsUsage see {@link BrokerProfile} */
    TemporaryDestinationRegistry(
            Opener opener, IntSupplier shard, BooleanSupplier isConnected, BooleanSupplier countsUsage) {
        this.opener = opener;
        this.shard = shard;
        this.isConnected = isConnected;
        this.countsUsage = countsUsage;
    }

    private String prefix() {
        return TemporaryNames.prefix(shard.getAsInt()) + owner + ".";
    }

    private record Name(DestinationKind kind, String text) {}

    /**
     * A queue that was requested along with a deletion, for the next {@link #create}. Nobody else knows its name yet.
     */
    private record Spare(Name name, long reopensBefore, RequestsAwaitingResponse.Request request) {}

    private Name newName(DestinationKind kind) {
        return new Name(kind, prefix() + lastNumber.incrementAndGet());
    }

    /**
     * Creates a temporary destination and returns its unique name. Blocks.
     *
     * @throws jakarta.jms.ResourceAllocationException if the connection has too many
     */
    public String create(DestinationKind kind) throws JMSException {
        Spare taken = kind == DestinationKind.QUEUE ? spare.getAndSet(null) : null;
        Name name = taken == null ? newName(kind) : taken.name();
        long reopensBefore = reopenCount.get();
        // A resume must not list the name before a broker has accepted it, since it may exceed a quota with what it
        // lists.
        if (taken == null
                || taken.reopensBefore() != reopensBefore
                || !isConnected.getAsBoolean()
                || !session().hasSucceeded(taken.request())) {
            requestCreation(name);
        }
        names.add(name);
        boolean isCreated = false;
        try {
            if (reopenCount.get() != reopensBefore) {
                // That resume may have come between the response and the addition.
                requestCreation(name);
            }
            isCreated = true;
            return name.text();
        } finally {
            if (!isCreated) {
                names.remove(name);
            }
        }
    }

    private void requestCreation(Name name) throws JMSException {
        session()
                .request(
                        request -> SessionRequestEncoder.createTemporary(request, name.kind(), name.text()),
                        "create temporary destination=" + name.text())
                .throwIfRejected();
    }

    /** Deletes a temporary destination, unless it is already deleted. Blocks. */
    public void delete(DestinationKind kind, String text) throws JMSException {
        Name name = new Name(kind, text);
        if (!names.contains(name)) {
            return;
        }
        // An application that has had several probably creates one for each request.
        if (kind == DestinationKind.QUEUE && lastNumber.get() > 1 && !countsUsage.getAsBoolean()) {
            requestSpare();
        }
        CloseDeadline deadline = session().closeDeadline();
        boolean isDeleted = false;
        while (!isDeleted) {
            isDeleted = tryDelete(name, !deadline.hasRequestTimedOut());
        }
        names.remove(name);
    }

    private void requestSpare() throws JMSException {
        opening.lock();
        try {
            if (spare.get() == null) {
                Name name = newName(DestinationKind.QUEUE);
                spare.set(new Spare(
                        name,
                        reopenCount.get(),
                        session()
                                .beginRequest(request ->
                                        SessionRequestEncoder.createTemporary(request, name.kind(), name.text()))));
            }
        } finally {
            opening.unlock();
        }
    }

    /** Returns false if the request may have met a closed consumer, which a resume opens and closes again. */
    private boolean tryDelete(Name name, boolean mayRetry) throws JMSException {
        long reopensBefore = reopenCount.get();
        boolean wasConnected = isConnected.getAsBoolean();
        RequestsAwaitingResponse.Request request = session()
                .request(
                        number -> SessionRequestEncoder.deleteTemporary(number, name.kind(), name.text()),
                        "delete temporary destination=" + name.text());
        ErrorCode code =
                request.rejection() == null ? null : request.rejection().code();
        if (code == ErrorCode.DESTINATION_IN_USE && mayRetry && (!wasConnected || reopenCount.get() != reopensBefore)) {
            return false;
        }
        boolean wasDoneBefore = request.isRepeated() && code == ErrorCode.INVALID_DESTINATION;
        if (!wasDoneBefore) {
            request.throwIfRejected();
        }
        return true;
    }

    /** Whether the name is one of this connection's, deleted or not. */
    public boolean isOwn(String text) {
        return text.startsWith(prefix());
    }

    /** Whether the destination was created and has not been deleted. */
    public boolean contains(DestinationKind kind, String text) {
        return names.contains(new Name(kind, text));
    }

    private ClientSession session() throws JMSException {
        opening.lock();
        try {
            if (session == null) {
                session = opener.open();
            }
            return session;
        } finally {
            opening.unlock();
        }
    }

    /** Recreates all destinations after a reconnect, before any frame that uses them. Event loop. */
    void reopen(FrameWriter writer) {
        reopenCount.incrementAndGet();
        for (Name name : names) {
            writer.write(SessionRequestEncoder.createTemporary(NO_REQUEST, name.kind(), name.text()));
        }
    }
}
