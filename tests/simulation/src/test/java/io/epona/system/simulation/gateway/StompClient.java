package io.epona.system.simulation.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.Login;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** A STOMP 1.1 or 1.2 client. Like most, it starts its ids anew on each connection. */
public final class StompClient implements ProtocolClient {
    private static final byte[] NO_BODY = {};
    private static final byte[] HEARTBEAT = {'\n'};

    private final ClientWire wire;
    private final Random random;
    private final boolean isV12;
    /** In the order in which they must arrive. */
    private final Map<String, Response> receipts = new LinkedHashMap<>();

    private boolean isConnected;
    private int receiptCount;
    private int subscriptionCount;
    private int transactionCount;
    /** Null outside a transaction. */
    private String transaction;

    /** @param id the {@code ack} header in STOMP 1.2, otherwise the message id */
    private record AckId(String id, String subscription) {}

    public StompClient(ClientWire wire, Random random, boolean isV12) {
        this.wire = wire;
        this.random = random;
        this.isV12 = isV12;
        wire.readWith(this::readFrame);
    }

    @Override
    public void open(String user, int heartbeatMs) throws IOException {
        List<String> headers = headers("accept-version:" + (isV12 ? "1.2" : "1.1"), "host:simulated");
        headers.add("heart-beat:" + heartbeatMs + "," + heartbeatMs);
        if (user != null) {
            headers.addAll(List.of("login:" + user, "passcode:" + Login.PASSWORD));
        }
        write("CONNECT", headers, NO_BODY, null);
        if (heartbeatMs > 0) {
            wire.socket().startHeartbeats(HEARTBEAT, VirtualScheduler.ms(heartbeatMs));
        }
        // A script does not wait.
        if (random.nextInt(4) > 0) {
            wire.await(() -> isConnected);
        }
    }

    @Override
    public void openSender(String address) {
        // Each frame names its destination.
    }

    @Override
    public void subscribe(String address, String durableName, AckMode mode, int prefetch) {
        String ack = switch (mode) {
            case AUTO -> "auto";
            case CUMULATIVE -> "client";
            case INDIVIDUAL -> "client-individual";
        };
        List<String> headers = headers(
                "id:" + ++subscriptionCount, "destination:" + address, "ack:" + ack, "prefetch-count:" + prefetch);
        if (durableName != null) {
            headers.add("durable-subscription-name:" + durableName);
        }
        write("SUBSCRIBE", headers, NO_BODY, null);
    }

    @Override
    public void unsubscribe() throws IOException {
        write("UNSUBSCRIBE", headers("id:" + subscriptionCount), NO_BODY, _ -> {});
        wire.await(receipts::isEmpty);
    }

    @Override
    public void send(Message message, Response response) {
        List<String> headers = transacted("destination:" + message.address(), "persistent:" + message.isPersistent());
        headers.add("content-length:" + message.body().length);
        message.properties().forEach((name, value) -> headers.add(name + ":" + value));
        write("SEND", headers, message.body(), response);
    }

    @Override
    public void settle(Delivery first, Delivery last, boolean isAccepted, Response response) {
        AckId ack = (AckId) last.ackId();
        List<String> headers = isV12
                ? transacted("id:" + ack.id())
                : transacted("message-id:" + ack.id(), "subscription:" + ack.subscription());
        write(isAccepted ? "ACK" : "NACK", headers, NO_BODY, response);
    }

    @Override
    public void replenish() {
        // The gateway counts the unacknowledged messages.
    }

    @Override
    public void begin() {
        transaction = "t" + ++transactionCount;
        write("BEGIN", transacted(), NO_BODY, null);
    }

    @Override
    public void end(boolean isCommit, Response response) {
        write(isCommit ? "COMMIT" : "ABORT", transacted(), NO_BODY, response);
        transaction = null;
    }

    @Override
    public void violateProtocol() {
        write(random.nextBoolean() ? "SEND" : "NO-SUCH-COMMAND", headers(), NO_BODY, null);
    }

    @Override
    public void disconnect(Response response) {
        write("DISCONNECT", headers(), NO_BODY, response);
    }

    @Override
    public boolean stopsAtFirstError() {
        return true;
    }

    private static List<String> headers(String... lines) {
        return new ArrayList<>(List.of(lines));
    }

    private List<String> transacted(String... lines) {
        List<String> headers = headers(lines);
        if (transaction != null) {
            headers.add("transaction:" + transaction);
        }
        return headers;
    }

    private void write(String command, List<String> headers, byte[] body, Response response) {
        if (response != null) {
            String id = "r" + ++receiptCount;
            receipts.put(id, response);
            headers.add("receipt:" + id);
        }
        headers.add(0, command);
        byte[] head = (String.join("\n", headers) + "\n\n").getBytes(StandardCharsets.UTF_8);
        byte[] frame = Arrays.copyOf(head, head.length + body.length + 1);
        System.arraycopy(body, 0, frame, head.length, body.length);
        wire.socket().write(frame);
    }

    private boolean readFrame(ByteBuf input) {
        ByteBuf frame = input.duplicate();
        String command = readLine(frame);
        if (command != null && command.isEmpty()) {
            input.skipBytes(HEARTBEAT.length);
            return true;
        }
        Map<String, String> headers = new HashMap<>();
        for (String line = readLine(frame); !"".equals(line); line = readLine(frame)) {
            if (line == null) {
                return false;
            }
            headers.putIfAbsent(line.substring(0, line.indexOf(':')), line.substring(line.indexOf(':') + 1));
        }
        String declared = headers.get("content-length");
        int length = declared == null ? frame.bytesBefore((byte) 0) : Integer.parseInt(declared);
        if (length < 0 || frame.readableBytes() <= length) {
            return false;
        }
        byte[] body = new byte[length];
        assertEquals(0, frame.readBytes(body).readByte(), "end of a frame");
        input.readerIndex(frame.readerIndex());
        onFrame(command, headers, body);
        return true;
    }

    /** Returns null if it is incomplete. */
    private static String readLine(ByteBuf input) {
        int length = input.bytesBefore((byte) '\n');
        if (length < 0) {
            return null;
        }
        String line = input.readCharSequence(length, StandardCharsets.UTF_8).toString();
        input.skipBytes(1);
        return line;
    }

    private void onFrame(String command, Map<String, String> headers, byte[] body) {
        switch (command) {
            case "CONNECTED" -> isConnected = true;
            case "MESSAGE" -> {
                AckId ack = new AckId(headers.get(isV12 ? "ack" : "message-id"), headers.get("subscription"));
                wire.deliveries().add(new Delivery(ack, headers, body, "true".equals(headers.get("redelivered"))));
            }
            case "RECEIPT" -> respond(headers.get("receipt-id"), null);
            case "ERROR" -> {
                String error = new String(body, StandardCharsets.UTF_8);
                wire.fail(error);
                if (headers.containsKey("receipt-id")) {
                    respond(headers.get("receipt-id"), error);
                }
            }
            default -> throw new AssertionError("unknown frame: command=" + command);
        }
    }

    private void respond(String id, String error) {
        assertNotNull(receipts.get(id), "receipt was not asked for: id=" + id);
        if (error == null) {
            assertEquals(receipts.keySet().iterator().next(), id, "receipts are out of order");
        }
        receipts.remove(id).onResponse(error);
    }
}
