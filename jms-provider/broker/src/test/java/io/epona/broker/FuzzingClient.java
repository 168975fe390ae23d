package io.epona.broker;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.WelcomeDecoder;
import java.io.IOException;
import java.util.Random;

/**
 * A protocol fuzzer that sends mostly well-formed frames: it repeats requests, ignores responses, stops in the middle
 * of a frame, and resumes closed connections or those of other clients. Deterministic by seed, except for the broker's
 * responses.
 */
final class FuzzingClient implements AutoCloseable {
    private static final int CONNECTIONS = 4;
    private static final int HEARTBEAT_MS = 10_000;

    private final int port;
    private final FuzzValues values;
    private final FuzzFrames frames;
    private final FuzzMessages messages;
    private byte[] last;
    private WireClient socket;
    private int version;

    FuzzingClient(int port, Random random) {
        this.port = port;
        values = new FuzzValues(random);
        frames = new FuzzFrames(values);
        messages = new FuzzMessages(values);
    }

    /** Sends something, connecting first if necessary. */
    void step() throws IOException {
        if (socket == null) {
            connect();
        }
        try {
            say();
            listen();
        } catch (IOException _) {
            // The broker has closed the connection.
            close();
        }
    }

    private void connect() throws IOException {
        version = values.oneIn(2) ? Protocol.VERSION : Protocol.MIN_VERSION;
        long id = 1_000 + values.random().nextInt(CONNECTIONS);
        String clientId = values.oneIn(3) ? "" : values.name("unruly-" + id + "-", 1);
        socket = new WireClient(port);
        try {
            if (values.oneIn(10)) {
                sayWhoItIsNot();
            }
            socket.hello(
                    version,
                    id,
                    values.random().nextBoolean(),
                    clientId,
                    (int) values.near(HEARTBEAT_MS),
                    !values.oneIn(4));
            socket.read(WelcomeDecoder.TEMPLATE_ID);
            for (int session = 1; session <= 2; session++) {
                write(frames.openSession(session));
            }
            if (values.oneIn(2)) {
                write(frames.resumeComplete());
            }
        } catch (IOException _) {
            close();
        }
    }

    /** Sends invalid frames or false credentials before the handshake completes. */
    private void sayWhoItIsNot() throws IOException {
        switch (values.random().nextInt(3)) {
            case 0 -> write(frames.next());
            case 1 -> socket.authenticate(version, values.oneIn(2) ? "n,,n=odd,r=nonce" : values.name("n,,n=", 3));
            default -> socket.prove(values.name("c=biws,r=nonce,p=", 3));
        }
    }

    private void say() throws IOException {
        if (socket == null) {
            return;
        }
        byte[] frame = last != null && values.oneIn(30) ? last : frames.next();
        last = frame;
        if (values.oneIn(300)) {
            mark();
        }
        if (values.oneIn(60)) {
            frame = frame.clone();
            messages.spoil(frame);
        }
        if (values.oneIn(200)) {
            // Closes abruptly, sometimes in the middle of a frame.
            socket.writeFrame(frame.length + values.random().nextInt(2), frame);
            close();
        } else {
            write(frame);
        }
    }

    /** Sends a multiplexing tag for another connection on this socket, which may be new, closing or unknown. */
    private void mark() throws IOException {
        int number = values.oneIn(4) ? (int) values.extreme() : values.random().nextInt(3);
        socket.writeFrame(
                Integer.BYTES,
                new byte[] {(byte) number, (byte) (number >> 8), (byte) (number >> 16), (byte) (number >> 24)});
        if (values.oneIn(2)) {
            socket.hello(version, 2_000 + number, false, "", HEARTBEAT_MS);
        }
    }

    private void write(byte[] frame) throws IOException {
        // The version is the last field of the header.
        frame[Protocol.HEADER_LENGTH - Short.BYTES] = (byte) version;
        socket.writeFrame(frame.length, frame);
    }

    private void listen() throws IOException {
        while (socket != null && socket.hasInput() && !values.oneIn(20)) {
            WireClient.Frame frame = socket.read();
            if (frame == null) {
                close();
            } else if (frame.template() == DeliveryDecoder.TEMPLATE_ID) {
                DeliveryDecoder delivery =
                        new DeliveryDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
                frames.onDelivery(delivery.deliveryId(), delivery.messageNumber());
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (socket != null) {
            socket.close();
            socket = null;
        }
    }
}
