package io.epona.broker.simulation;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.TransactionStatusCheckProtocol;
import io.epona.protocol.wire.AcknowledgeConfirmedDecoder;
import io.epona.protocol.wire.AcknowledgeEncoder;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchResponseDecoder;
import io.epona.protocol.wire.BranchStart;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.BranchesListedDecoder;
import io.epona.protocol.wire.CloseSessionEncoder;
import io.epona.protocol.wire.CommitEncoder;
import io.epona.protocol.wire.CompleteBranchEncoder;
import io.epona.protocol.wire.EndBranchEncoder;
import io.epona.protocol.wire.ListBranchesEncoder;
import io.epona.protocol.wire.OpenSessionEncoder;
import io.epona.protocol.wire.ProducerCreditDecoder;
import io.epona.protocol.wire.RecoverEncoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendEncoder;
import io.epona.protocol.wire.SendRejectedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.StartBranchEncoder;
import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.SeededTestMessageBody;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A session on the wire: its sequences, credit, and open transaction or branch, which it sends again when it is
 * resumed.
 */
final class WireSession {
    /** Loop time for which the broker may block a send. */
    static final int SEND_TIMEOUT_MS = 300;

    static final int FORMAT_ID = 7;
    static final String QUALIFIER = "model";
    private static final String CHECKED_PREFIX = "checked-";

    private final WireConnection wire;
    private final ModelSessionId id;
    private final long producerId;
    private final boolean isChecked;
    private final List<byte[]> pending = new ArrayList<>();
    private final Map<Long, String> rejections = new HashMap<>();

    private long credit;
    private long lastSequence;
    private long confirmedSequence;
    private long lastAcknowledgement;
    private long confirmedAcknowledgement;
    private int branchCount;
    private boolean isInBranch;

    /** @param isChecked whether the session's branches are checked transactions */
    WireSession(WireConnection wire, ModelSessionId id, long producerId, boolean isChecked) {
        this.wire = wire;
        this.id = id;
        this.producerId = producerId;
        this.isChecked = isChecked;
    }

    int number() {
        return id.mode().ordinal();
    }

    long producerId() {
        return producerId;
    }

    void open() {
        WireConnection.Frame opened = wire.ask(request -> new OpenSessionEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .session(number())
                        .producerId(producerId)
                        .sendTimeoutMs(SEND_TIMEOUT_MS)
                        .early((short) 0)
                        .lastSequenceBeforeRestart(0)
                        .limit())
                .accepted();
        credit = new SessionOpenedDecoder()
                .wrapAndApplyHeader(opened.buffer(), 0, opened.header())
                .creditBytes();
    }

    /** Repeats the open transaction, after the session and its consumers have been opened again. */
    void replay() {
        if (isInBranch) {
            startBranch(BranchStart.REPLAY);
        }
        for (int i = 0; i < pending.size(); i++) {
            write(pending.get(i), true, i + 1);
        }
    }

    void close() {
        wire.ask(request -> new CloseSessionEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .session(number())
                        .limit())
                .accepted();
    }

    /** Handles a confirmation, rejection or credit frame, each of which starts with the session id. */
    void onFrame(WireConnection.Frame frame) {
        NioBuffer buffer = frame.buffer();
        switch (frame.template()) {
            case SendConfirmedDecoder.TEMPLATE_ID ->
                confirmedSequence = new SendConfirmedDecoder()
                        .wrapAndApplyHeader(buffer, 0, frame.header())
                        .sequence();
            case AcknowledgeConfirmedDecoder.TEMPLATE_ID ->
                confirmedAcknowledgement = new AcknowledgeConfirmedDecoder()
                        .wrapAndApplyHeader(buffer, 0, frame.header())
                        .sequence();
            case ProducerCreditDecoder.TEMPLATE_ID ->
                credit += new ProducerCreditDecoder()
                        .wrapAndApplyHeader(buffer, 0, frame.header())
                        .bytes();
            default -> {
                SendRejectedDecoder rejected = new SendRejectedDecoder().wrapAndApplyHeader(buffer, 0, frame.header());
                rejections.put(rejected.sequence(), rejected.code() + " " + rejected.text());
            }
        }
    }

    boolean hasCredit() {
        return credit > 0;
    }

    long nextSequence() {
        return ++lastSequence;
    }

    private boolean isSettled(long sequence) {
        return sequence != 0 && (sequence <= confirmedSequence || rejections.containsKey(sequence));
    }

    /** Sends outside of a transaction, unless the outcome of the sequence is known. */
    void send(byte[] message, long sequence) {
        if (!isSettled(sequence)) {
            write(message, false, sequence);
        }
    }

    private void write(byte[] plain, boolean isTransacted, long sequence) {
        byte[] message = wire.toSend(plain);
        // The checksum is optional.
        int checksum = id.client() == 1 ? MessageChecksum.NONE : MessageChecksum.of(message, 0, message.length);
        write(message, isTransacted, sequence, checksum);
    }

    /** Sends a message with a bit flipped in transit. It is never resent, so it must never appear. */
    void sendDamaged(Random random) {
        byte[] message = WireMessages.encode(new ModelMessage(
                "damaged",
                ModelDestinationName.queue("damaged"),
                true,
                0,
                0,
                0,
                ModelMessageProperties.NONE,
                new SeededTestMessageBody(0, random.nextInt(100))));
        int checksum = MessageChecksum.of(message, 0, message.length);
        message[random.nextInt(message.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        write(message, false, lastSequence + 1, checksum);
    }

    private void write(byte[] message, boolean isTransacted, long sequence, int checksum) {
        wire.await(this::hasCredit, "producer credit");
        credit -= message.length;
        wire.write(new SendEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .session(number())
                .transacted(WireConnection.flag(isTransacted))
                .sequence(sequence)
                .checksum(checksum)
                .putMessage(message, 0, message.length)
                .limit());
    }

    /** @param sequence 0 for a send that is not confirmed */
    BrokerResponse outcome(long sequence) {
        if (sequence == 0) {
            return BrokerResponse.ACCEPTED;
        }
        wire.await(() -> isSettled(sequence), "send or commit");
        return new BrokerResponse(0, rejections.get(sequence));
    }

    /** Notes for the coverage whether a limit was reached within a batch frame. */
    void noteOutcomes(List<Long> sequences, List<BrokerResponse> outcomes) {
        for (int i = 2; i < outcomes.size(); i++) {
            wire.coverage().hasLimitWithinBatch |= wire.isBatching()
                    && sequences.get(i - 2) != 0
                    && sequences.get(i) == sequences.get(i - 2) + 2
                    && outcomes.get(i - 2).isAccepted()
                    && outcomes.get(i - 1).isAccepted()
                    && !outcomes.get(i).isAccepted()
                    && outcomes.get(i).error().contains("destination is full");
        }
    }

    void sendInTransaction(byte[] message) {
        if (id.mode() == ModelSessionId.Mode.XA) {
            ensureBranch();
        }
        pending.add(message);
        write(message, true, pending.size());
    }

    BrokerResponse commit(long sequence, List<ObservedDelivery> consumed) {
        CommitEncoder frame = new CommitEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .session(number())
                .sequence(sequence)
                .sendCount(pending.size());
        CommitEncoder.RangesEncoder ranges = frame.rangesCount(ranges(consumed).size());
        ranges(consumed)
                .forEach(range -> ranges.next()
                        .consumer(range.consumer())
                        .from(range.from())
                        .to(range.to()));
        wire.write(frame.limit());
        return outcome(sequence);
    }

    private record Range(int consumer, long from, long to) {}

    private static List<Range> ranges(List<ObservedDelivery> deliveries) {
        List<Range> ranges = new ArrayList<>();
        for (ObservedDelivery delivery : deliveries) {
            Range last = ranges.isEmpty() ? null : ranges.getLast();
            if (last != null && last.consumer() == delivery.consumer() && last.to() + 1 == delivery.tag()) {
                ranges.set(ranges.size() - 1, new Range(last.consumer(), last.from(), delivery.tag()));
            } else {
                ranges.add(new Range(delivery.consumer(), delivery.tag(), delivery.tag()));
            }
        }
        return ranges;
    }

    /** Acknowledges as the automatic modes do, and asks for the confirmation. */
    BrokerResponse acknowledge(List<ObservedDelivery> consumed) {
        long sequence = ++lastAcknowledgement;
        writeAcknowledge(sequence, ranges(consumed));
        writeAcknowledge(sequence, List.of());
        wire.await(() -> confirmedAcknowledgement >= sequence, "acknowledgement");
        return BrokerResponse.ACCEPTED;
    }

    /** As with {@code AUTO_ACKNOWLEDGE}. */
    void acknowledgeWithoutWaiting(ObservedDelivery consumed) {
        writeAcknowledge(++lastAcknowledgement, ranges(List.of(consumed)));
    }

    private void writeAcknowledge(long sequence, List<Range> acknowledged) {
        AcknowledgeEncoder frame = new AcknowledgeEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .session(number())
                .sequence(sequence);
        AcknowledgeEncoder.RangesEncoder ranges = frame.rangesCount(acknowledged.size());
        acknowledged.forEach(range ->
                ranges.next().consumer(range.consumer()).from(range.from()).to(range.to()));
        wire.write(frame.limit());
    }

    void recover(List<ObservedDelivery> seen) {
        Map<Integer, Long> lastSeen = new TreeMap<>();
        seen.forEach(delivery -> lastSeen.merge(delivery.consumer(), delivery.tag(), Math::max));
        wire.ask(request -> {
                    RecoverEncoder frame = new RecoverEncoder()
                            .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                            .uncounted((short) 0)
                            .request(request)
                            .session(number());
                    RecoverEncoder.DeliveredEncoder delivered = frame.deliveredCount(lastSeen.size());
                    lastSeen.forEach((consumer, tag) ->
                            delivered.next().consumer(consumer).to(tag));
                    return frame.limit();
                })
                .accepted();
    }

    /** The transaction or branch is over. */
    void endTransaction() {
        pending.clear();
        branchCount += isInBranch ? 1 : 0;
        isInBranch = false;
    }

    String branch() {
        return (isChecked ? CHECKED_PREFIX : "branch-") + producerId + "-" + branchCount;
    }

    private static int formatId(String branch) {
        return branch.startsWith(CHECKED_PREFIX) ? TransactionStatusCheckProtocol.formatId(0) : FORMAT_ID;
    }

    private void ensureBranch() {
        if (!isInBranch) {
            isInBranch = true;
            startBranch(BranchStart.BEGIN);
        }
    }

    /** The number of the branch's only part. The next number is that of {@link #completeDuplicate}. */
    private int part() {
        return 2 * branchCount + 1;
    }

    /** Every other branch starts early. */
    int firstPart() {
        return (producerId + branchCount) % 2 == 0 ? part() : 0;
    }

    private void startBranch(BranchStart start) {
        if (firstPart() != 0) {
            wire.write(encodeStart(0, BranchStart.REPLAY, part(), producerId, firstPart()));
            return;
        }
        BrokerResponse started = response(wire.ask(request -> encodeStart(request, start, part(), 0, 0)));
        if (!started.isAccepted()) {
            throw new AssertionError("branch does not start: " + started);
        }
    }

    private int encodeStart(long request, BranchStart start, int part, long firstProducerId, int firstPart) {
        return new StartBranchEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .backupGeneration(0)
                .request(request)
                .session(number())
                .part(part)
                .start(start)
                .timeoutMs(0)
                .firstProducerId(firstProducerId)
                .firstPart(firstPart)
                .formatId(formatId(branch()))
                .globalId(branch())
                .qualifier(QUALIFIER)
                .limit();
    }

    /**
     * Starts a branch early under the Xid of the one that has just been prepared, as another process might, and
     * completes it. The model knows nothing of this, so it must change nothing.
     */
    BrokerResponse completeDuplicate(BranchVerb verb) {
        int part = part() + 1;
        long otherProducerId = ~producerId;
        wire.write(encodeStart(0, BranchStart.REPLAY, part, otherProducerId, part));
        endPart(part, 0, List.of(), BranchEnd.SUCCESS);
        BrokerResponse response = complete(branch(), verb, otherProducerId, part);
        if (response.isAccepted() != (verb == BranchVerb.ROLLBACK)) {
            throw new AssertionError("duplicate Xid is not rolled back: verb=" + verb + " response=" + response);
        }
        return response;
    }

    /** Ends the session's association with its branch. A failure surfaces when the branch is completed. */
    void endBranch(List<ObservedDelivery> consumed, BranchEnd end) {
        ensureBranch();
        endPart(part(), pending.size(), consumed, end);
    }

    private void endPart(int part, int sendCount, List<ObservedDelivery> consumed, BranchEnd end) {
        wire.ask(request -> {
            EndBranchEncoder frame = new EndBranchEncoder()
                    .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                    .uncounted((short) 0)
                    .request(request)
                    .session(number())
                    .part(part)
                    .end(end)
                    .doomed(WireConnection.flag(false))
                    .sendCount(sendCount)
                    .formatId(formatId(branch()));
            EndBranchEncoder.RangesEncoder ranges =
                    frame.rangesCount(ranges(consumed).size());
            ranges(consumed)
                    .forEach(range -> ranges.next()
                            .consumer(range.consumer())
                            .from(range.from())
                            .to(range.to()));
            return frame.globalId(branch()).qualifier(QUALIFIER).limit();
        });
    }

    /** @param branch of any session */
    BrokerResponse complete(String branch, BranchVerb verb) {
        return complete(branch, verb, producerId, branch.equals(branch()) ? firstPart() : 0);
    }

    private BrokerResponse complete(String branch, BranchVerb verb, long firstProducerId, int firstPart) {
        wire.coverage().verbs.add(verb);
        return response(wire.ask(request -> new CompleteBranchEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .uncounted((short) 0)
                .sendsOnly((short) 0)
                .request(request)
                .session(number())
                .verb(verb)
                .shards(0)
                .parts(1)
                .firstProducerId(firstProducerId)
                .firstPart(firstPart)
                .formatId(formatId(branch))
                .globalId(branch)
                .qualifier(QUALIFIER)
                .limit()));
    }

    private static BrokerResponse response(WireConnection.Frame frame) {
        BranchResponseDecoder response =
                new BranchResponseDecoder().wrapAndApplyHeader(frame.accepted().buffer(), 0, frame.header());
        return response.code() == 0
                ? BrokerResponse.ACCEPTED
                : BrokerResponse.rejected("XA " + response.code() + " " + response.text());
    }

    Set<String> preparedBranches() {
        WireConnection.Frame frame = wire.ask(request -> new ListBranchesEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .session(number())
                        .all(WireConnection.flag(false))
                        .limit())
                .accepted();
        Set<String> branches = new TreeSet<>();
        for (BranchesListedDecoder.BranchesDecoder branch : new BranchesListedDecoder()
                .wrapAndApplyHeader(frame.buffer(), 0, frame.header())
                .branches()) {
            branches.add(branch.globalId());
            branch.skipQualifier();
            branch.skipClientId();
        }
        return branches;
    }
}
