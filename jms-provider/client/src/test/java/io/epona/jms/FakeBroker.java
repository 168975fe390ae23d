package io.epona.jms;

import io.epona.buffer.NioBuffer;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.message.EponaTextMessage;
import io.epona.jms.message.JmsMessageEncoder;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.AcknowledgeDecoder;
import io.epona.protocol.wire.BrowseDecoder;
import io.epona.protocol.wire.CloseConsumerDecoder;
import io.epona.protocol.wire.CloseSessionDecoder;
import io.epona.protocol.wire.CommitDecoder;
import io.epona.protocol.wire.CreateTemporaryDecoder;
import io.epona.protocol.wire.DeleteTemporaryDecoder;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.HeldMoreDecoder;
import io.epona.protocol.wire.HelloDecoder;
import io.epona.protocol.wire.LoadDecoder;
import io.epona.protocol.wire.LookDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.OpenConsumerDecoder;
import io.epona.protocol.wire.OpenSessionDecoder;
import io.epona.protocol.wire.RecoverDecoder;
import io.epona.protocol.wire.SendDecoder;
import io.epona.protocol.wire.UnsubscribeDecoder;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A scripted broker. It records every frame as a line of text and responds as a broker would, unless the test
 * suppresses the response to a kind of frame. It accepts one connection at a time.
 */
public final class FakeBroker implements AutoCloseable {
    /** The broker's state for a session that is being opened. */
    record SessionState(long lastSequence, long creditBytes, Map<Long, ErrorCode> rejected, long unknownTo) {
        SessionState(long lastSequence, long creditBytes, Map<Long, ErrorCode> rejected) {
            this(lastSequence, creditBytes, rejected, 0);
        }
    }

    /** A page of browsed messages, by message number. {@code isWhole}: whether the closing frame is sent too. */
    record BrowsePage(boolean isWhole, boolean isComplete, long... messageNumbers) {}

    /** A delivery to send to the client. */
    record FakeDelivery(long consumer, long id, long messageNumber, int count, boolean isPersistent, byte[] message) {}

    final List<String> frames = new CopyOnWriteArrayList<>();
    volatile SessionState session = new SessionState(0, 1_000_000, Map.of());
    volatile List<Long> refusedDeliveries = List.of();
    /** Whether to report that the reservation of a reopened consumer's unacknowledged messages has expired. */
    volatile boolean hasHoldEnded;
    /** Runs before the broker reports that a consumer has no more messages. */
    volatile Runnable beforeLook = () -> {};

    volatile long incarnation = 1;
    volatile int heartbeatMs = 10_000;
    volatile int protocolVersion = Protocol.VERSION;
    volatile boolean acceptsCompression = true;
    /** Responses to browse requests, in order. */
    final Queue<BrowsePage> browsePages = new ConcurrentLinkedQueue<>();
    /** The error with which to reject the handshake; null to accept it. */
    volatile ErrorCode helloRefusal;

    private final Set<Integer> ignored = ConcurrentHashMap.newKeySet();
    /** Guarded by the deferred responses, as is responding. */
    private final Set<Integer> deferred = new HashSet<>();

    private final Queue<Runnable> deferredResponses = new ArrayDeque<>();
    private final Map<Integer, ErrorCode> refused = new ConcurrentHashMap<>();
    private final ServerSocket server;
    /** Request id of the consumer being opened. */
    private long openRequest;

    private long heldMore;
    private volatile FakePeer peer;
    private volatile boolean isCutting;

    public FakeBroker() {
        try {
            server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread acceptor = new Thread(this::accept, "fake-broker");
        acceptor.setDaemon(true);
        acceptor.start();
    }

    public String uri() {
        return "epona://127.0.0.1:" + server.getLocalPort();
    }

    public String uri(String options) {
        return uri() + "?" + options;
    }

    FakePeer peer() {
        Await.await(() -> peer != null, "a client");
        return peer;
    }

    /** Records frames of this template without responding. */
    FakeBroker ignore(int templateId) {
        ignored.add(templateId);
        return this;
    }

    FakeBroker respondTo(int templateId) {
        ignored.remove(templateId);
        return this;
    }

    /** Defers responses to frames of this template until {@link #respondToDeferred} is called. */
    FakeBroker defer(int templateId) {
        synchronized (deferredResponses) {
            deferred.add(templateId);
        }
        return this;
    }

    void respondToDeferred() {
        synchronized (deferredResponses) {
            deferred.clear();
            for (Runnable response = deferredResponses.poll(); response != null; response = deferredResponses.poll()) {
                response.run();
            }
        }
    }

    /** Rejects requests of this template with an error code. */
    FakeBroker refuse(int templateId, ErrorCode code) {
        refused.put(templateId, code);
        return this;
    }

    void await(String frame) {
        Await.await(() -> frames.contains(frame), "frame " + frame + " among " + frames);
    }

    void awaitCount(String start, int count) {
        Await.await(() -> starting(start).size() >= count, count + " frames " + start + " among " + frames);
    }

    List<String> starting(String... starts) {
        return frames.stream()
                .filter(frame -> Arrays.stream(starts).anyMatch(frame::startsWith))
                .toList();
    }

    /** Closes the current socket once the client has read everything written, and clears the recorded frames. */
    void cut() {
        isCutting = true;
        peer.endOutput();
        Await.await(() -> !isCutting, "client ends its side");
    }

    public void deliver(long consumer, long... ids) {
        for (long id : ids) {
            peer.deliver(new FakeDelivery(consumer, id, 100 + id, 1, true, encoded("m" + id)));
        }
    }

    static byte[] encoded(String text) {
        try {
            EponaTextMessage message = new EponaTextMessage();
            message.setText(text);
            message.setJMSDestination(new EponaQueue("orders"));
            message.setJMSDeliveryMode(DeliveryMode.PERSISTENT);
            NioBuffer buffer = NioBuffer.growable(256);
            int length = new JmsMessageEncoder().encode(message, buffer, 0);
            return Arrays.copyOf(buffer.byteArray(), length);
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                FakePeer accepted = new FakePeer(server.accept());
                peer = accepted;
                serveToEnd(accepted);
            } catch (IOException e) {
                // The broker was closed.
                frames.add("end");
            }
        }
    }

    private void serveToEnd(FakePeer accepted) {
        try {
            serve(accepted);
        } catch (UncheckedIOException e) {
            // The client's last frames arrived too late for a response.
            frames.add("unanswered");
        } finally {
            accepted.cut();
            if (isCutting) {
                frames.clear();
                isCutting = false;
            }
        }
    }

    private void serve(FakePeer from) {
        for (NioBuffer frame = from.read(); frame != null; frame = from.read()) {
            int template = new MessageHeaderDecoder().wrap(frame, 0).templateId();
            // Decide before the test sees the frame, so that its later changes apply only to later frames.
            boolean isResponding = !ignored.contains(template);
            frames.add(FrameText.of(frame));
            NioBuffer received = frame;
            synchronized (deferredResponses) {
                if (deferred.contains(template)) {
                    deferredResponses.add(() -> respondTo(from, template, received));
                } else if (isResponding) {
                    respondTo(from, template, frame);
                }
            }
        }
    }

    private void respondTo(FakePeer to, int template, NioBuffer frame) {
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        switch (template) {
            case HelloDecoder.TEMPLATE_ID -> greet(to, new HelloDecoder().wrapAndApplyHeader(frame, 0, header));
            case OpenSessionDecoder.TEMPLATE_ID -> {
                OpenSessionDecoder open = new OpenSessionDecoder().wrapAndApplyHeader(frame, 0, header);
                if (!isRefused(to, template, open.request())) {
                    to.sessionOpened(open.request(), open.session(), session);
                }
            }
            case OpenConsumerDecoder.TEMPLATE_ID ->
                open(to, new OpenConsumerDecoder().wrapAndApplyHeader(frame, 0, header));
            case HeldMoreDecoder.TEMPLATE_ID -> hold(to, new HeldMoreDecoder().wrapAndApplyHeader(frame, 0, header));
            case SendDecoder.TEMPLATE_ID -> confirm(to, new SendDecoder().wrapAndApplyHeader(frame, 0, header));
            case CommitDecoder.TEMPLATE_ID -> {
                CommitDecoder commit = new CommitDecoder().wrapAndApplyHeader(frame, 0, header);
                to.sendConfirmed(commit.session(), commit.sequence());
            }
            case AcknowledgeDecoder.TEMPLATE_ID -> {
                AcknowledgeDecoder acknowledge = new AcknowledgeDecoder().wrapAndApplyHeader(frame, 0, header);
                if (acknowledge.ranges().count() == 0) {
                    to.acknowledgeConfirmed(acknowledge.session(), acknowledge.sequence());
                }
            }
            case DisconnectDecoder.TEMPLATE_ID -> to.endOutput();
            case BrowseDecoder.TEMPLATE_ID -> show(to, new BrowseDecoder().wrapAndApplyHeader(frame, 0, header));
            default -> respond(to, template, frame, header);
        }
    }

    private void greet(FakePeer to, HelloDecoder hello) {
        ErrorCode refusal = helloRefusal;
        if (refusal == null) {
            to.welcome(protocolVersion, hello.resumed() != 0, incarnation, heartbeatMs, acceptsCompression);
        } else {
            to.disconnect(refusal, "refused by the test");
        }
    }

    private void open(FakePeer to, OpenConsumerDecoder open) {
        openRequest = open.request();
        heldMore = open.heldMore();
        if (!isRefused(to, OpenConsumerDecoder.TEMPLATE_ID, openRequest) && heldMore == 0) {
            to.consumerOpened(openRequest, open.consumer(), hasHoldEnded, refusedDeliveries);
        }
    }

    /** Reports rejected deliveries before it has received the whole list. */
    private void hold(FakePeer to, HeldMoreDecoder more) {
        heldMore -= more.held().count();
        if (heldMore == 0) {
            to.consumerOpened(openRequest, more.consumer(), hasHoldEnded, List.of());
        } else {
            to.heldRefused(more.consumer(), refusedDeliveries);
        }
    }

    private void confirm(FakePeer to, SendDecoder send) {
        if (send.transacted() == 0 && send.sequence() != 0) {
            to.sendConfirmed(send.session(), send.sequence());
        }
    }

    private void show(FakePeer to, BrowseDecoder browse) {
        if (isRefused(to, BrowseDecoder.TEMPLATE_ID, browse.request())) {
            return;
        }
        BrowsePage response = browsePages.poll();
        if (response == null) {
            return;
        }
        for (long number : response.messageNumbers()) {
            to.browsed(browse.request(), browse.session(), number);
        }
        if (response.isWhole()) {
            to.browseResponse(browse.request(), browse.session(), response);
        }
    }

    private void respond(FakePeer to, int template, NioBuffer frame, MessageHeaderDecoder header) {
        if (template == LookDecoder.TEMPLATE_ID) {
            beforeLook.run();
        }
        boolean isRequest = template == CloseSessionDecoder.TEMPLATE_ID
                || template == LookDecoder.TEMPLATE_ID
                || template == CloseConsumerDecoder.TEMPLATE_ID
                || template == RecoverDecoder.TEMPLATE_ID
                || template == LoadDecoder.TEMPLATE_ID
                || template == CreateTemporaryDecoder.TEMPLATE_ID
                || template == DeleteTemporaryDecoder.TEMPLATE_ID
                || template == UnsubscribeDecoder.TEMPLATE_ID;
        if (isRequest) {
            // Every request starts with its id.
            long request = Integer.toUnsignedLong(frame.getInt(Protocol.HEADER_LENGTH));
            if (!isRefused(to, template, request)) {
                to.response(request, 0, "");
            }
        }
    }

    private boolean isRefused(FakePeer to, int template, long request) {
        ErrorCode code = refused.get(template);
        if (code != null) {
            to.response(request, code.number(), "refused by the test");
        }
        return code != null;
    }

    /** Stops listening, so that clients cannot reconnect. */
    @Override
    public void close() throws IOException {
        server.close();
        FakePeer last = peer;
        if (last != null) {
            last.cut();
        }
    }
}
