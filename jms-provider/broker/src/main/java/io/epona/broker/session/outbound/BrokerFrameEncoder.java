package io.epona.broker.session.outbound;

import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueIterator;
import io.epona.broker.storage.producer.ProducerOutcomes;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.transaction.xa.XaBranchResult;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.BranchResolution;
import io.epona.protocol.shard.HoldResolution;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardPromotion;
import io.epona.protocol.shard.SharedUse;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.AcknowledgeConfirmedEncoder;
import io.epona.protocol.wire.AuthenticatedEncoder;
import io.epona.protocol.wire.BranchResponseEncoder;
import io.epona.protocol.wire.BrowseResponseEncoder;
import io.epona.protocol.wire.BrowsedEncoder;
import io.epona.protocol.wire.ChallengeEncoder;
import io.epona.protocol.wire.CheckAckTimeoutEncoder;
import io.epona.protocol.wire.CheckBranchAgesEncoder;
import io.epona.protocol.wire.ConsumerOpenedEncoder;
import io.epona.protocol.wire.DestinationCheckedEncoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.DisconnectEncoder;
import io.epona.protocol.wire.HeartbeatEncoder;
import io.epona.protocol.wire.HeldRefusedEncoder;
import io.epona.protocol.wire.LeadershipEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.PrefetchLimitEncoder;
import io.epona.protocol.wire.ProducerCreditEncoder;
import io.epona.protocol.wire.RecallEncoder;
import io.epona.protocol.wire.RequestIsolationEncoder;
import io.epona.protocol.wire.ResponseEncoder;
import io.epona.protocol.wire.SendConfirmedEncoder;
import io.epona.protocol.wire.SendRateLimitEncoder;
import io.epona.protocol.wire.SendRejectedEncoder;
import io.epona.protocol.wire.SessionOpenedEncoder;
import io.epona.protocol.wire.ShardMapChangedEncoder;
import io.epona.protocol.wire.ShardsPromotedEncoder;
import io.epona.protocol.wire.WelcomeEncoder;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.agrona.MutableDirectBuffer;

/** Encodes the frames that the broker sends to clients. */
public final class BrokerFrameEncoder {
    private static final int HEADER = Protocol.HEADER_LENGTH;
    private static final int MAX_TEXT_LENGTH = 1024;

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final DeliveryFrameEncoder deliveries = new DeliveryFrameEncoder();
    private final BranchListEncoder branchLists = new BranchListEncoder();
    private final BranchResponseEncoder branchResponse = new BranchResponseEncoder();
    private final WelcomeEncoder welcome = new WelcomeEncoder();
    private final DisconnectEncoder disconnect = new DisconnectEncoder();
    private final HeartbeatEncoder heartbeat = new HeartbeatEncoder();
    private final ResponseEncoder response = new ResponseEncoder();
    private final SessionOpenedEncoder sessionOpened = new SessionOpenedEncoder();
    private final SendConfirmedEncoder sendConfirmed = new SendConfirmedEncoder();
    private final SendRejectedEncoder sendRejected = new SendRejectedEncoder();
    private final ProducerCreditEncoder producerCredit = new ProducerCreditEncoder();
    private final ConsumerOpenedEncoder consumerOpened = new ConsumerOpenedEncoder();
    private final BrowsedEncoder browsed = new BrowsedEncoder();
    private final BrowseResponseEncoder browseResponse = new BrowseResponseEncoder();
    private final AcknowledgeConfirmedEncoder acknowledgeConfirmed = new AcknowledgeConfirmedEncoder();

    /** The fields of a {@code Welcome} frame. */
    public record WelcomeFields(
            int protocolVersion,
            boolean isResumed,
            long brokerIncarnation,
            int heartbeatMs,
            int resumeGraceMs,
            boolean checksSends,
            boolean acceptsCompression,
            boolean isSharded,
            int messageLimit,
            boolean verifiesSender,
            SiteState site,
            int sessionPermits,
            long retentionMs,
            boolean countsUsage,
            Leadership leadership) {}

    /** @param clusterId 0 for a single broker, and until a cluster has one */
    public record Leadership(long clusterId, long term) {}

    public void welcome(ClientSocket socket, WelcomeFields fields) {
        byte[] product = text("Epona");
        // Stored messages may be longer than the present limit.
        int maxFrameLength = Protocol.maxFrameLength(Protocol.HIGHEST_MESSAGE_LIMIT);
        MutableDirectBuffer buffer = socket.begin(
                HEADER + WelcomeEncoder.BLOCK_LENGTH + WelcomeEncoder.productHeaderLength() + product.length);
        welcome.wrapAndApplyHeader(buffer, socket.offset(), header)
                .protocolVersion(fields.protocolVersion())
                .resumed((short) (fields.isResumed() ? 1 : 0))
                .brokerIncarnation(fields.brokerIncarnation())
                .maxFrameLength(maxFrameLength)
                .maxMessageLength(fields.messageLimit())
                .heartbeatMs(fields.heartbeatMs())
                .resumeGraceMs(fields.resumeGraceMs())
                .checksSends((short) (fields.checksSends() ? 1 : 0))
                .acceptsCompression((short) (fields.acceptsCompression() ? 1 : 0))
                .sharded((short) (fields.isSharded() ? 1 : 0))
                .verifiesSender((short) (fields.verifiesSender() ? 1 : 0))
                .deploymentId(fields.site().deploymentId())
                .siteEpoch(fields.site().epoch().number())
                .forcedPromotionMs(fields.site().epoch().forced().timeMs())
                .sessionPermits((short) fields.sessionPermits())
                .retentionMs(fields.retentionMs())
                .countsUsage((short) (fields.countsUsage() ? 1 : 0))
                .clusterId(fields.leadership().clusterId())
                .term(fields.leadership().term())
                .putProduct(product, 0, product.length);
        socket.end(HEADER + welcome.encodedLength());
    }

    public void leadership(ClientSocket socket, Leadership leadership) {
        int length = HEADER + LeadershipEncoder.BLOCK_LENGTH;
        new LeadershipEncoder()
                .wrapAndApplyHeader(socket.begin(length), socket.offset(), header)
                .clusterId(leadership.clusterId())
                .term(leadership.term());
        socket.end(length);
    }

    public void shardMapChanged(ClientSocket socket, int shard, ShardMap map) {
        byte[] text = map.toString().getBytes(StandardCharsets.UTF_8);
        MutableDirectBuffer buffer = socket.begin(
                HEADER + ShardMapChangedEncoder.BLOCK_LENGTH + ShardMapChangedEncoder.textHeaderLength() + text.length);
        socket.end(HEADER
                + new ShardMapChangedEncoder()
                        .wrapAndApplyHeader(buffer, socket.offset(), header)
                        .shard((short) shard)
                        .putText(text, 0, text.length)
                        .encodedLength());
    }

    public void shardsPromoted(ClientSocket socket, ShardPromotion promotion) {
        String text = promotion.toString();
        MutableDirectBuffer buffer =
                socket.begin(HEADER + ShardsPromotedEncoder.promotionHeaderLength() + text.length());
        socket.end(HEADER
                + new ShardsPromotedEncoder()
                        .wrapAndApplyHeader(buffer, socket.offset(), header)
                        .promotion(text)
                        .encodedLength());
    }

    public void resolveBranch(ClientSocket socket, BranchResolution resolution) {
        MutableDirectBuffer buffer = socket.begin(BranchResolution.MAX_LENGTH);
        socket.end(resolution.encode(buffer, socket.offset(), header));
    }

    public void shareUse(ClientSocket socket, SharedUse use) {
        MutableDirectBuffer buffer = socket.begin(use.maxLength());
        socket.end(use.encode(buffer, socket.offset(), header));
    }

    /** Sends a message about a hold, for the client to pass on. */
    public void resolveHold(ClientSocket socket, HoldResolution resolution) {
        MutableDirectBuffer buffer = socket.begin(resolution.maxLength());
        socket.end(resolution.encode(buffer, socket.offset(), header));
    }

    /** Sends the SCRAM challenge. */
    public void challenge(ClientSocket socket, String serverFirst) {
        byte[] text = serverFirst.getBytes(StandardCharsets.UTF_8);
        MutableDirectBuffer buffer = socket.begin(
                HEADER + ChallengeEncoder.BLOCK_LENGTH + ChallengeEncoder.serverFirstHeaderLength() + text.length);
        ChallengeEncoder challenge = new ChallengeEncoder().wrapAndApplyHeader(buffer, socket.offset(), header);
        challenge.putServerFirst(text, 0, text.length);
        socket.end(HEADER + challenge.encodedLength());
    }

    /** Sends the SCRAM server signature, which authenticates the broker to the client. */
    public void authenticated(ClientSocket socket, String serverFinal) {
        byte[] text = serverFinal.getBytes(StandardCharsets.UTF_8);
        MutableDirectBuffer buffer = socket.begin(HEADER
                + AuthenticatedEncoder.BLOCK_LENGTH
                + AuthenticatedEncoder.serverFinalHeaderLength()
                + text.length);
        AuthenticatedEncoder authenticated =
                new AuthenticatedEncoder().wrapAndApplyHeader(buffer, socket.offset(), header);
        authenticated.putServerFinal(text, 0, text.length);
        socket.end(HEADER + authenticated.encodedLength());
    }

    /** @param code null for a graceful close */
    public void disconnect(ClientSocket socket, ErrorCode code, String reason) {
        byte[] text = text(reason);
        MutableDirectBuffer buffer = socket.begin(
                HEADER + DisconnectEncoder.BLOCK_LENGTH + DisconnectEncoder.reasonHeaderLength() + text.length);
        disconnect
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .code(code == null ? 0 : code.number())
                .putReason(text, 0, text.length);
        socket.end(HEADER + disconnect.encodedLength());
    }

    public void heartbeat(ClientSocket socket) {
        heartbeat.wrapAndApplyHeader(socket.begin(HEADER), socket.offset(), header);
        socket.end(HEADER + heartbeat.encodedLength());
    }

    public void done(ClientSocket socket, long request) {
        respond(socket, request, 0, "");
    }

    public void destinationChecked(ClientSocket socket, long request, boolean isQueue) {
        int length = HEADER + DestinationCheckedEncoder.BLOCK_LENGTH;
        MutableDirectBuffer buffer = socket.begin(length);
        new DestinationCheckedEncoder()
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .request(request)
                .destinationKind(isQueue ? DestinationKind.QUEUE : DestinationKind.TOPIC);
        socket.end(length);
    }

    public void rejected(ClientSocket socket, long request, ErrorCode code, String reason) {
        respond(socket, request, code.number(), reason);
    }

    private void respond(ClientSocket socket, long request, int code, String reason) {
        byte[] text = text(reason);
        MutableDirectBuffer buffer =
                socket.begin(HEADER + ResponseEncoder.BLOCK_LENGTH + ResponseEncoder.textHeaderLength() + text.length);
        response.wrapAndApplyHeader(buffer, socket.offset(), header)
                .request(request)
                .code(code)
                .putText(text, 0, text.length);
        socket.end(HEADER + response.encodedLength());
    }

    public void sessionOpened(
            ClientSocket socket, long request, long session, long creditBytes, ProducerOutcomes outcomes, int permits) {
        Map<Long, ErrorCode> rejected = outcomes.rejections();
        int groupLength = SessionOpenedEncoder.RejectedEncoder.HEADER_SIZE
                + rejected.size() * SessionOpenedEncoder.RejectedEncoder.sbeBlockLength();
        MutableDirectBuffer buffer = socket.begin(HEADER + SessionOpenedEncoder.BLOCK_LENGTH + groupLength);
        SessionOpenedEncoder.RejectedEncoder group = sessionOpened
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .request(request)
                .session(session)
                .lastSequence(outcomes.lastSequence())
                .creditBytes(creditBytes)
                .sessionPermits((short) permits)
                .unknownTo(outcomes.unknownTo())
                .retentionMs(outcomes.retentionMs())
                .rejectedCount(rejected.size());
        rejected.forEach((sequence, code) -> group.next().sequence(sequence).code(code.number()));
        socket.end(HEADER + sessionOpened.encodedLength());
    }

    public void sendConfirmed(ClientSocket socket, long session, long sequence) {
        MutableDirectBuffer buffer = socket.begin(HEADER + SendConfirmedEncoder.BLOCK_LENGTH);
        sendConfirmed
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .session(session)
                .sequence(sequence);
        socket.end(HEADER + sendConfirmed.encodedLength());
    }

    public void sendRejected(ClientSocket socket, long session, long sequence, ErrorCode code, String reason) {
        byte[] text = text(reason);
        MutableDirectBuffer buffer = socket.begin(
                HEADER + SendRejectedEncoder.BLOCK_LENGTH + SendRejectedEncoder.textHeaderLength() + text.length);
        sendRejected
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .session(session)
                .sequence(sequence)
                .code(code.number())
                .putText(text, 0, text.length);
        socket.end(HEADER + sendRejected.encodedLength());
    }

    /** @param messages 0 for no limit */
    public void prefetchLimit(ClientSocket socket, long consumer, int messages) {
        MutableDirectBuffer buffer = socket.begin(HEADER + PrefetchLimitEncoder.BLOCK_LENGTH);
        new PrefetchLimitEncoder()
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .consumer(consumer)
                .messages(messages);
        socket.end(HEADER + PrefetchLimitEncoder.BLOCK_LENGTH);
    }

    public void producerCredit(ClientSocket socket, long session, long bytes) {
        MutableDirectBuffer buffer = socket.begin(HEADER + ProducerCreditEncoder.BLOCK_LENGTH);
        producerCredit
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .session(session)
                .bytes(bytes);
        socket.end(HEADER + producerCredit.encodedLength());
    }

    public void sendRateLimit(ClientSocket socket, long session, long bytesPerSecond, boolean isThrottled) {
        MutableDirectBuffer buffer = socket.begin(HEADER + SendRateLimitEncoder.BLOCK_LENGTH);
        new SendRateLimitEncoder()
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .session(session)
                .bytesPerSecond(bytesPerSecond)
                .throttled((short) (isThrottled ? 1 : 0));
        socket.end(HEADER + SendRateLimitEncoder.BLOCK_LENGTH);
    }

    /**
     * @param hasHoldEnded whether the client's unacknowledged messages were requeued, so that others may have received
     *     them
     */
    public void consumerOpened(
            ClientSocket socket,
            long request,
            long consumer,
            boolean hasHoldEnded,
            boolean mayCloseEarly,
            LongArrayList refused) {
        int groupLength = ConsumerOpenedEncoder.RefusedEncoder.HEADER_SIZE
                + refused.size() * ConsumerOpenedEncoder.RefusedEncoder.sbeBlockLength();
        MutableDirectBuffer buffer = socket.begin(HEADER + ConsumerOpenedEncoder.BLOCK_LENGTH + groupLength);
        ConsumerOpenedEncoder.RefusedEncoder group = consumerOpened
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .request(request)
                .consumer(consumer)
                .mayCloseEarly((short) (mayCloseEarly ? 1 : 0))
                .holdEnded((short) (hasHoldEnded ? 1 : 0))
                .refusedCount(refused.size());
        for (int i = 0; i < refused.size(); i++) {
            group.next().deliveryId(refused.getLong(i));
        }
        socket.end(HEADER + consumerOpened.encodedLength());
    }

    public void checkAckTimeout(ClientSocket socket, long consumer, long timeoutMs, boolean hasBranchTimedOut) {
        checkAckTimeout(socket, consumer, timeoutMs, hasBranchTimedOut, false);
    }

    /**
     * Asks for a consumer's prefetched deliveries if one up to this id is among them or, with 0, for its next demand.
     */
    public void recall(ClientSocket socket, long consumer, long deliveryId) {
        int length = HEADER + RecallEncoder.BLOCK_LENGTH;
        MutableDirectBuffer buffer = socket.begin(length);
        new RecallEncoder()
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .consumer(consumer)
                .deliveryId(deliveryId);
        socket.end(length);
    }

    public static void requestIsolation(ClientSocket socket, boolean hasEnded) {
        int length = HEADER + RequestIsolationEncoder.BLOCK_LENGTH;
        MutableDirectBuffer buffer = socket.begin(length);
        new RequestIsolationEncoder()
                .wrapAndApplyHeader(buffer, socket.offset(), new MessageHeaderEncoder())
                .ended((short) (hasEnded ? 1 : 0));
        socket.end(length);
    }

    /** Asks for all deliveries of a consumer, if its session has waited so long in vain for another message. */
    public void recallBatch(ClientSocket socket, long consumer, long starvedMs) {
        checkAckTimeout(socket, consumer, starvedMs, false, true);
    }

    private void checkAckTimeout(
            ClientSocket socket, long consumer, long timeoutMs, boolean hasBranchTimedOut, boolean isRecall) {
        int length = HEADER + CheckAckTimeoutEncoder.BLOCK_LENGTH;
        MutableDirectBuffer buffer = socket.begin(length);
        new CheckAckTimeoutEncoder()
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .consumer(consumer)
                .timeoutMs(timeoutMs)
                .branchTimedOut((short) (hasBranchTimedOut ? 1 : 0))
                .recall((short) (isRecall ? 1 : 0));
        socket.end(length);
    }

    /** Asks how much of their acknowledgement timeout a session's XA branches have used. */
    public void checkBranchAges(ClientSocket socket, long session) {
        int length = HEADER + CheckBranchAgesEncoder.BLOCK_LENGTH;
        MutableDirectBuffer buffer = socket.begin(length);
        new CheckBranchAgesEncoder()
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .session(session);
        socket.end(length);
    }

    /** Rejects some of the deliveries that a resuming client has just claimed, while more claims are to follow. */
    public void heldRefused(ClientSocket socket, long consumer, LongArrayList refused) {
        int groupLength = HeldRefusedEncoder.RefusedEncoder.HEADER_SIZE
                + refused.size() * HeldRefusedEncoder.RefusedEncoder.sbeBlockLength();
        MutableDirectBuffer buffer = socket.begin(HEADER + HeldRefusedEncoder.BLOCK_LENGTH + groupLength);
        HeldRefusedEncoder frame = new HeldRefusedEncoder()
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .consumer(consumer);
        HeldRefusedEncoder.RefusedEncoder group = frame.refusedCount(refused.size());
        refused.forEachLong(id -> group.next().deliveryId(id));
        socket.end(HEADER + frame.encodedLength());
    }

    /** Delivers the message of a queue entry. */
    public void delivery(
            ClientSocket socket,
            long consumer,
            long deliveryId,
            QueueEntryChunk chunk,
            int index,
            QueuedMessageReader message,
            DeliveryEncoding encoding) {
        deliveries.write(socket, consumer, deliveryId, chunk, index, message, encoding);
    }

    /** Sends the iterator's current message to a browser. */
    public void browsed(
            ClientSocket socket, long request, int session, QueueIterator iterator, QueuedMessageReader message) {
        int headLength = HEADER + BrowsedEncoder.BLOCK_LENGTH + BrowsedEncoder.messageHeaderLength();
        MutableDirectBuffer buffer = MessageFrames.begin(socket, headLength, message);
        browsed.wrapAndApplyHeader(buffer, MessageFrames.offset(socket, message), header)
                .request(request)
                .session(session)
                .deliveryCount(DeliveryHistory.nextCount(iterator.chunk().history(iterator.index())))
                .messageNumber(iterator.number())
                .checksum(message.checksum());
        browsed.flags().clear().persistent(message.isPersistent());
        MessageFrames.end(socket, buffer, headLength, iterator.number(), message);
    }

    /** Ends a browse response with the cursor for the next request. */
    public void browseResponse(
            ClientSocket socket,
            long request,
            int session,
            QueueIterator iterator,
            long lastMessage,
            boolean isConfined) {
        MutableDirectBuffer buffer = socket.begin(HEADER + BrowseResponseEncoder.BLOCK_LENGTH);
        browseResponse
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .request(request)
                .session(session)
                .complete((short) (iterator.isAtEnd() ? 1 : 0))
                .priority((short) Math.max(0, iterator.priority()))
                .lastMessage(lastMessage)
                .afterMessage(iterator.number())
                .confined((short) (isConfined ? 1 : 0));
        socket.end(HEADER + browseResponse.encodedLength());
    }

    public void acknowledgeConfirmed(ClientSocket socket, long session, long sequence) {
        MutableDirectBuffer buffer = socket.begin(HEADER + AcknowledgeConfirmedEncoder.BLOCK_LENGTH);
        acknowledgeConfirmed
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .session(session)
                .sequence(sequence);
        socket.end(HEADER + acknowledgeConfirmed.encodedLength());
    }

    public void branchResponse(
            ClientSocket socket, long request, long session, XaBranchResult result, long backupGeneration) {
        byte[] text = text(result.text());
        MutableDirectBuffer buffer = socket.begin(
                HEADER + BranchResponseEncoder.BLOCK_LENGTH + BranchResponseEncoder.textHeaderLength() + text.length);
        branchResponse
                .wrapAndApplyHeader(buffer, socket.offset(), header)
                .request(request)
                .session(session)
                .code(result.code())
                .backupGeneration(backupGeneration)
                .putText(text, 0, text.length);
        socket.end(HEADER + branchResponse.encodedLength());
    }

    public void branchesListed(ClientSocket socket, long request, long session, List<BranchListingRow> branches) {
        branchLists.list(socket, request, session, branches);
    }

    /** Encodes a reason, which may quote input of any length. */
    private static byte[] text(String text) {
        return Utf8.truncate(text, MAX_TEXT_LENGTH).getBytes(StandardCharsets.UTF_8);
    }
}
