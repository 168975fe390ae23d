package io.epona.broker.simulation;

import io.epona.broker.WireClient;
import io.epona.broker.core.inbound.ClientSocketHandler;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageBatch;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchStart;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.CommitEncoder;
import io.epona.protocol.wire.CompleteBranchEncoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.EndBranchEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.OpenConsumerEncoder;
import io.epona.protocol.wire.ProducerCreditDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendEncoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.StartBranchEncoder;
import io.epona.testing.AllocationMeter;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelSelector;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * A client with one session, whose frames reach the core at once. It counts the core's frames without allocating, and
 * runs the event loop and the journal's writer itself, so that it can tell what the event loop allocates.
 */
final class MeteredClient implements ClientSocket {
    private static final int ID = 1_000_000;
    private static final int HEARTBEAT_MS = 600_000;
    private static final String BRANCH = "metered";

    final AllocationMeter allocation = new AllocationMeter();
    final WireClient wire = new WireClient(() -> {}, new Frames(), InputStream.nullInputStream());
    /** The number of deliveries, by consumer. */
    final long[] deliveredCounts = new long[3];

    private final SimulatedNode broker;
    private final ClientSocketHandler handler;
    private final NioBuffer received = NioBuffer.allocate(MessageBatch.MAX_LENGTH);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SessionOpenedDecoder opened = new SessionOpenedDecoder();
    private final ProducerCreditDecoder granted = new ProducerCreditDecoder();
    private final SendConfirmedDecoder confirmed = new SendConfirmedDecoder();
    private final DeliveryDecoder delivery = new DeliveryDecoder();

    long confirmationCount;
    long confirmedSequence;
    long deliveryFrameCount;
    long credit;
    private long frameCount;
    private int frameLength;
    private long lastSequence;

    MeteredClient(SimulatedNode broker) throws IOException {
        this.broker = broker;
        handler = broker.core().accept(this);
        wire.hello(ID, false, "metered", HEARTBEAT_MS).openSession(1, ID);
        settle();
    }

    /** Sends a batch frame of this many messages, with the next sequences. */
    void send(byte[] batch, int count) {
        send(batch, lastSequence + 1, count);
        lastSequence += count;
    }

    private void send(byte[] batch, long sequence, int count) {
        NioBuffer frame = WireMessages.wrap(batch);
        new SendEncoder().wrap(frame, Protocol.HEADER_LENGTH).sequence(sequence);
        credit -= batch.length - Protocol.HEADER_LENGTH - SendEncoder.BLOCK_LENGTH - Integer.BYTES;
        credit += (count - 1L) * MessageBatch.ENTRY_HEADER_LENGTH;
        write(frame);
    }

    /** Sends a batch frame of this many transacted messages, and the commit. */
    void commit(byte[] batch, int count) {
        send(batch, 1, count);
        NioBuffer buffer = NioBuffer.allocate(MessageBatch.MAX_LENGTH);
        CommitEncoder commit = new CommitEncoder()
                .wrapAndApplyHeader(buffer, 0, WireConnection.HEADER)
                .session(1)
                .sequence(++lastSequence)
                .sendCount(count);
        commit.rangesCount(0);
        write(WireMessages.wrap(WireMessages.bytes(buffer, commit.limit())));
    }

    /** Sends a batch frame of this many transacted messages as the only part of an XA branch. */
    void sendInBranch(byte[] batch, int count) {
        NioBuffer buffer = NioBuffer.allocate(MessageBatch.MAX_LENGTH);
        StartBranchEncoder start = new StartBranchEncoder()
                .wrapAndApplyHeader(buffer, 0, WireConnection.HEADER)
                .backupGeneration(0)
                .session(1)
                .part(1)
                .start(BranchStart.BEGIN)
                .globalId(BRANCH)
                .qualifier("");
        write(WireMessages.wrap(WireMessages.bytes(buffer, start.limit())));
        send(batch, 1, count);
        buffer = NioBuffer.allocate(MessageBatch.MAX_LENGTH);
        EndBranchEncoder end = new EndBranchEncoder()
                .wrapAndApplyHeader(buffer, 0, WireConnection.HEADER)
                .uncounted((short) 0)
                .session(1)
                .part(1)
                .end(BranchEnd.SUCCESS)
                .sendCount(count);
        end.rangesCount(0);
        end.globalId(BRANCH).qualifier("");
        write(WireMessages.wrap(WireMessages.bytes(buffer, end.limit())));
    }

    /** Prepares or completes that branch. */
    void completeBranch(BranchVerb verb) {
        NioBuffer buffer = NioBuffer.allocate(MessageBatch.MAX_LENGTH);
        CompleteBranchEncoder complete = new CompleteBranchEncoder()
                .wrapAndApplyHeader(buffer, 0, WireConnection.HEADER)
                .uncounted((short) 0)
                .sendsOnly((short) 0)
                .request(1)
                .session(1)
                .verb(verb)
                .parts(1)
                .globalId(BRANCH)
                .qualifier("");
        write(WireMessages.wrap(WireMessages.bytes(buffer, complete.limit())));
        settle();
    }

    boolean isAllConfirmed() {
        return confirmedSequence == lastSequence;
    }

    private void write(NioBuffer frame) {
        allocation.start();
        handler.onFrame(frame, 0, frame.capacity());
        allocation.stop();
    }

    /** Runs the event loop and the writer until neither has work. */
    void settle() {
        broker.loop().requestCycle();
        boolean hasWorked;
        do {
            allocation.start();
            hasWorked = broker.runLoop();
            allocation.stop();
        } while (hasWorked | broker.runWriter());
    }

    private final class Frames extends ByteArrayOutputStream {
        @Override
        public void write(byte[] bytes) {
            NioBuffer frame = new NioBuffer();
            frame.wrap(bytes, Protocol.LENGTH_PREFIX, bytes.length - Protocol.LENGTH_PREFIX);
            MeteredClient.this.write(frame);
        }
    }

    @Override
    public MutableDirectBuffer begin(int maxLength) {
        return received;
    }

    @Override
    public int offset() {
        return 0;
    }

    @Override
    public void end(int length) {
        frameCount++;
        frameLength = length;
        switch (header.wrap(received, 0).templateId()) {
            case SessionOpenedDecoder.TEMPLATE_ID ->
                credit = opened.wrapAndApplyHeader(received, 0, header).creditBytes();
            case ProducerCreditDecoder.TEMPLATE_ID ->
                credit += granted.wrapAndApplyHeader(received, 0, header).bytes();
            case SendConfirmedDecoder.TEMPLATE_ID -> {
                confirmationCount++;
                confirmedSequence =
                        confirmed.wrapAndApplyHeader(received, 0, header).sequence();
            }
            case DeliveryDecoder.TEMPLATE_ID -> {
                deliveryFrameCount++;
                deliveredCounts[
                        (int) delivery.wrapAndApplyHeader(received, 0, header).consumer()]++;
            }
            default -> {
                // The tests notice a rejection by the counts.
            }
        }
    }

    @Override
    public long lastFrame() {
        return frameCount;
    }

    @Override
    public boolean appendDelivery(long frame, int checksum, DirectBuffer message, int offset, int length) {
        int longer = frameLength + MessageBatch.ENTRY_HEADER_LENGTH + length;
        if (frame != frameCount || longer > MessageBatch.MAX_LENGTH) {
            return false;
        }
        frameLength = longer;
        deliveredCounts[(int) delivery.consumer()]++;
        return true;
    }

    /** Opens a consumer that accepts batches: of a queue, or of a durable subscription with a selector. */
    void openConsumer(int consumer, ModelDestinationName source, ModelSelector selector) {
        NioBuffer buffer = NioBuffer.allocate(MessageBatch.MAX_LENGTH);
        OpenConsumerEncoder frame = new OpenConsumerEncoder()
                .wrapAndApplyHeader(buffer, 0, WireConnection.HEADER)
                .request(consumer)
                .session(1)
                .consumer(consumer)
                .destinationKind(WireMessages.kind(source))
                .nextDeliveryId(1);
        frame.flags().clear().batches(true).durable(source.isTopic());
        frame.heldCount(0);
        frame.destination(source.name())
                .subscription(source.isTopic() ? "s" + consumer : "")
                .selector(selector.text());
        write(WireMessages.wrap(WireMessages.bytes(buffer, frame.limit())));
        settle();
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void onHandshakeComplete(int maxFrameLength) {
        // No frame exceeds a batch.
    }

    @Override
    public void close() {
        throw new AssertionError("client is disconnected");
    }

    @Override
    public long lastReadNs() {
        return broker.loop().nowNs();
    }

    @Override
    public String remoteAddress() {
        return "metered";
    }
}
