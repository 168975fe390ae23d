package io.epona.broker.destination.flow;

import io.epona.broker.SingleThreadedCore;
import io.epona.broker.WireClient;
import io.epona.broker.settings.Limits;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.ProducerCreditDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendRejectedDecoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A session on the wire that sends within its credit, and records the broker's responses. */
final class CreditedTestProducer {
    static final long WINDOW = Limits.defaults().producerWindow();
    static final int SEND_TIMEOUT_MS = 5_000;

    private static final int SESSION = 2;

    private final SingleThreadedCore.Socket socket;
    private final List<Integer> rejectionCodes = new ArrayList<>();
    private long credit = WINDOW;
    private long lastSequence;
    private long confirmedSequence;

    CreditedTestProducer(SingleThreadedCore core, long producerId) throws IOException {
        socket = core.connect("");
        socket.client().openSession(SESSION, -producerId, SEND_TIMEOUT_MS);
        socket.take();
    }

    static byte[] toQueue(String queue, int bodyLength) {
        return WireClient.message(queue, "x".repeat(bodyLength));
    }

    static byte[] toTopic(String topic, int bodyLength) {
        return WireClient.message(DestinationKind.TOPIC, topic, "x".repeat(bodyLength), 0);
    }

    /** Sends up to this many messages without a sequence, in one round trip. Returns how many the credit allowed. */
    int sendUnconfirmed(byte[] message, int count) throws IOException {
        return send(message, count, false);
    }

    /** Like {@link #sendUnconfirmed}, with sequences. */
    int sendConfirmed(byte[] message, int count) throws IOException {
        return send(message, count, true);
    }

    private int send(byte[] message, int count, boolean isConfirmed) throws IOException {
        read();
        int sent = 0;
        for (; sent < count && credit > 0; sent++) {
            socket.client().send(SESSION, isConfirmed ? ++lastSequence : 0, false, message);
            credit -= message.length;
        }
        read();
        return sent;
    }

    long credit() {
        read();
        return credit;
    }

    boolean isAllConfirmed() {
        read();
        return confirmedSequence == lastSequence;
    }

    List<Integer> rejectionCodes() {
        read();
        return rejectionCodes;
    }

    private void read() {
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        for (NioBuffer frame : socket.take()) {
            switch (header.wrap(frame, 0).templateId()) {
                case ProducerCreditDecoder.TEMPLATE_ID ->
                    credit += new ProducerCreditDecoder()
                            .wrapAndApplyHeader(frame, 0, header)
                            .bytes();
                case SendConfirmedDecoder.TEMPLATE_ID ->
                    confirmedSequence = new SendConfirmedDecoder()
                            .wrapAndApplyHeader(frame, 0, header)
                            .sequence();
                case SendRejectedDecoder.TEMPLATE_ID -> {
                    SendRejectedDecoder rejected = new SendRejectedDecoder().wrapAndApplyHeader(frame, 0, header);
                    if (rejected.sequence() != 0) {
                        rejectionCodes.add(rejected.code());
                    }
                }
                default -> throw new AssertionError("unexpected frame: template=" + header.templateId());
            }
        }
    }
}
