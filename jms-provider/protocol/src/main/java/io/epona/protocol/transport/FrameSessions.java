package io.epona.protocol.transport;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.AcknowledgeConfirmedDecoder;
import io.epona.protocol.wire.AcknowledgeDecoder;
import io.epona.protocol.wire.BranchAgeDecoder;
import io.epona.protocol.wire.BranchResponseDecoder;
import io.epona.protocol.wire.BranchesListedDecoder;
import io.epona.protocol.wire.BrowseDecoder;
import io.epona.protocol.wire.BrowseResponseDecoder;
import io.epona.protocol.wire.BrowseSubscriptionDecoder;
import io.epona.protocol.wire.BrowsedDecoder;
import io.epona.protocol.wire.CheckAckTimeoutDecoder;
import io.epona.protocol.wire.CheckBranchAgesDecoder;
import io.epona.protocol.wire.CloseConsumerDecoder;
import io.epona.protocol.wire.CloseSessionDecoder;
import io.epona.protocol.wire.CommitDecoder;
import io.epona.protocol.wire.CompleteBranchDecoder;
import io.epona.protocol.wire.ConsumerCreditDecoder;
import io.epona.protocol.wire.ConsumerOpenedDecoder;
import io.epona.protocol.wire.CreateTemporaryDecoder;
import io.epona.protocol.wire.CutTokenDecoder;
import io.epona.protocol.wire.DeleteTemporaryDecoder;
import io.epona.protocol.wire.DeliveryBatchDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.EndBranchDecoder;
import io.epona.protocol.wire.ExpiredDecoder;
import io.epona.protocol.wire.FailDeliveriesDecoder;
import io.epona.protocol.wire.HeartbeatDecoder;
import io.epona.protocol.wire.HeldMoreDecoder;
import io.epona.protocol.wire.HeldRefusedDecoder;
import io.epona.protocol.wire.KeepGroupDecoder;
import io.epona.protocol.wire.ListBranchesDecoder;
import io.epona.protocol.wire.LookDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.OpenConsumerDecoder;
import io.epona.protocol.wire.OpenSessionDecoder;
import io.epona.protocol.wire.PrefetchLimitDecoder;
import io.epona.protocol.wire.ProducerCreditDecoder;
import io.epona.protocol.wire.RecallDecoder;
import io.epona.protocol.wire.RecoverDecoder;
import io.epona.protocol.wire.ReleaseDecoder;
import io.epona.protocol.wire.ReportDemandDecoder;
import io.epona.protocol.wire.ResponseDecoder;
import io.epona.protocol.wire.SendBatchDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendDecoder;
import io.epona.protocol.wire.SendRateLimitDecoder;
import io.epona.protocol.wire.SendRejectedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.StartBranchDecoder;
import io.epona.protocol.wire.StartFetchDecoder;
import io.epona.protocol.wire.SuspendConsumerDecoder;
import io.epona.protocol.wire.TimeOutDeliveriesDecoder;
import java.nio.ByteOrder;
import java.util.function.IntUnaryOperator;
import org.agrona.DirectBuffer;

/**
 * Finds the session that an outgoing frame must stay in order with. Whatever is not known to belong to one session
 * belongs to the whole connection, which is always safe. Event loop only.
 */
public final class FrameSessions {
    /** The frame stays in order with all frames of its connection. */
    public static final int CONNECTION = 0;

    /** The frame may overtake any other. */
    static final int UNORDERED = Integer.MIN_VALUE;

    /** The temporary destinations, whose requests are ordered like those of a session. */
    private static final int TEMPORARIES = Integer.MIN_VALUE + 1;

    private static final int ABSENT = -1;
    private static final int REQUEST_SLOTS = 32;

    /** Null if sessions are not told apart. */
    private final IntUnaryOperator sessionOfConsumer;

    /** Recent requests in the upper halves and their sessions in the lower ones; null before the first. */
    private long[] requests;

    /** @param sessionOfConsumer returns {@link #CONNECTION} for an unknown consumer */
    public FrameSessions(IntUnaryOperator sessionOfConsumer) {
        this.sessionOfConsumer = sessionOfConsumer;
    }

    /** For a peer that expects all frames in order, except for heartbeats. */
    public static FrameSessions none() {
        return new FrameSessions(null);
    }

    /** Sees an incoming frame before it is handled, because a {@code Response} does not name its session. */
    public void onReceived(DirectBuffer frame, int offset, int length) {
        switch (template(frame, offset)) {
            case LookDecoder.TEMPLATE_ID,
                    CloseConsumerDecoder.TEMPLATE_ID,
                    TimeOutDeliveriesDecoder.TEMPLATE_ID,
                    RecoverDecoder.TEMPLATE_ID,
                    CloseSessionDecoder.TEMPLATE_ID,
                    CreateTemporaryDecoder.TEMPLATE_ID,
                    DeleteTemporaryDecoder.TEMPLATE_ID -> {
                // All requests begin with their number.
                int request = field(frame, offset, length, LookDecoder.requestEncodingOffset());
                requests = requests == null ? new long[REQUEST_SLOTS] : requests;
                requests[Math.floorMod(request, REQUEST_SLOTS)] =
                        (long) request << Integer.SIZE | Integer.toUnsignedLong(sessionOf(frame, offset, length));
            }
            default -> {
                // A response to any other request belongs to the whole connection.
            }
        }
    }

    /** @param offset of the SBE header, from which {@code length} bytes can be read */
    public int sessionOf(DirectBuffer frame, int offset, int length) {
        int template = template(frame, offset);
        if (template == HeartbeatDecoder.TEMPLATE_ID || template == CutTokenDecoder.TEMPLATE_ID) {
            return UNORDERED;
        } else if (sessionOfConsumer == null) {
            return CONNECTION;
        }
        return switch (template) {
            case ResponseDecoder.TEMPLATE_ID ->
                sessionOfRequest(field(frame, offset, length, ResponseDecoder.requestEncodingOffset()));
            // Without a request number, the client does not wait before it uses the destination.
            case CreateTemporaryDecoder.TEMPLATE_ID, DeleteTemporaryDecoder.TEMPLATE_ID ->
                field(frame, offset, length, CreateTemporaryDecoder.requestEncodingOffset()) == 0
                        ? CONNECTION
                        : TEMPORARIES;
            default -> {
                int consumerAt = consumerOffset(template);
                int session = consumerAt == ABSENT
                        ? field(frame, offset, length, sessionOffset(template))
                        : sessionOfConsumer.applyAsInt(field(frame, offset, length, consumerAt));
                yield Math.max(CONNECTION, session);
            }
        };
    }

    private int sessionOfRequest(int request) {
        long entry = requests == null ? 0 : requests[Math.floorMod(request, REQUEST_SLOTS)];
        return (int) (entry >>> Integer.SIZE) == request ? (int) entry : CONNECTION;
    }

    static int template(DirectBuffer frame, int offset) {
        int at = offset + MessageHeaderDecoder.templateIdEncodingOffset();
        return Short.toUnsignedInt(frame.getShort(at, ByteOrder.LITTLE_ENDIAN));
    }

    /** Returns 0 if the frame lacks the field. */
    private static int field(DirectBuffer frame, int offset, int length, int fieldOffset) {
        int at = Protocol.HEADER_LENGTH + fieldOffset;
        return fieldOffset == ABSENT || at + Integer.BYTES > length
                ? 0
                : frame.getInt(offset + at, ByteOrder.LITTLE_ENDIAN);
    }

    private static int sessionOffset(int template) {
        return switch (template) {
            case SendDecoder.TEMPLATE_ID -> SendDecoder.sessionEncodingOffset();
            case SendBatchDecoder.TEMPLATE_ID -> SendBatchDecoder.sessionEncodingOffset();
            case SendConfirmedDecoder.TEMPLATE_ID -> SendConfirmedDecoder.sessionEncodingOffset();
            case SendRejectedDecoder.TEMPLATE_ID -> SendRejectedDecoder.sessionEncodingOffset();
            case ProducerCreditDecoder.TEMPLATE_ID -> ProducerCreditDecoder.sessionEncodingOffset();
            case SendRateLimitDecoder.TEMPLATE_ID -> SendRateLimitDecoder.sessionEncodingOffset();
            case AcknowledgeDecoder.TEMPLATE_ID -> AcknowledgeDecoder.sessionEncodingOffset();
            case AcknowledgeConfirmedDecoder.TEMPLATE_ID -> AcknowledgeConfirmedDecoder.sessionEncodingOffset();
            case CommitDecoder.TEMPLATE_ID -> CommitDecoder.sessionEncodingOffset();
            case OpenSessionDecoder.TEMPLATE_ID -> OpenSessionDecoder.sessionEncodingOffset();
            case SessionOpenedDecoder.TEMPLATE_ID -> SessionOpenedDecoder.sessionEncodingOffset();
            case CloseSessionDecoder.TEMPLATE_ID -> CloseSessionDecoder.sessionEncodingOffset();
            case OpenConsumerDecoder.TEMPLATE_ID -> OpenConsumerDecoder.sessionEncodingOffset();
            case RecoverDecoder.TEMPLATE_ID -> RecoverDecoder.sessionEncodingOffset();
            case BrowseDecoder.TEMPLATE_ID -> BrowseDecoder.sessionEncodingOffset();
            case BrowseSubscriptionDecoder.TEMPLATE_ID -> BrowseSubscriptionDecoder.sessionEncodingOffset();
            case BrowsedDecoder.TEMPLATE_ID -> BrowsedDecoder.sessionEncodingOffset();
            case BrowseResponseDecoder.TEMPLATE_ID -> BrowseResponseDecoder.sessionEncodingOffset();
            case StartBranchDecoder.TEMPLATE_ID -> StartBranchDecoder.sessionEncodingOffset();
            case EndBranchDecoder.TEMPLATE_ID -> EndBranchDecoder.sessionEncodingOffset();
            case CompleteBranchDecoder.TEMPLATE_ID -> CompleteBranchDecoder.sessionEncodingOffset();
            case BranchResponseDecoder.TEMPLATE_ID -> BranchResponseDecoder.sessionEncodingOffset();
            case CheckBranchAgesDecoder.TEMPLATE_ID -> CheckBranchAgesDecoder.sessionEncodingOffset();
            case BranchAgeDecoder.TEMPLATE_ID -> BranchAgeDecoder.sessionEncodingOffset();
            case ListBranchesDecoder.TEMPLATE_ID -> ListBranchesDecoder.sessionEncodingOffset();
            case BranchesListedDecoder.TEMPLATE_ID -> BranchesListedDecoder.sessionEncodingOffset();
            default -> ABSENT;
        };
    }

    private static int consumerOffset(int template) {
        return switch (template) {
            case DeliveryDecoder.TEMPLATE_ID -> DeliveryDecoder.consumerEncodingOffset();
            case DeliveryBatchDecoder.TEMPLATE_ID -> DeliveryBatchDecoder.consumerEncodingOffset();
            case ConsumerOpenedDecoder.TEMPLATE_ID -> ConsumerOpenedDecoder.consumerEncodingOffset();
            case HeldMoreDecoder.TEMPLATE_ID -> HeldMoreDecoder.consumerEncodingOffset();
            case HeldRefusedDecoder.TEMPLATE_ID -> HeldRefusedDecoder.consumerEncodingOffset();
            case CloseConsumerDecoder.TEMPLATE_ID -> CloseConsumerDecoder.consumerEncodingOffset();
            case ConsumerCreditDecoder.TEMPLATE_ID -> ConsumerCreditDecoder.consumerEncodingOffset();
            case PrefetchLimitDecoder.TEMPLATE_ID -> PrefetchLimitDecoder.consumerEncodingOffset();
            case LookDecoder.TEMPLATE_ID -> LookDecoder.consumerEncodingOffset();
            case ReleaseDecoder.TEMPLATE_ID -> ReleaseDecoder.consumerEncodingOffset();
            case FailDeliveriesDecoder.TEMPLATE_ID -> FailDeliveriesDecoder.consumerEncodingOffset();
            case ExpiredDecoder.TEMPLATE_ID -> ExpiredDecoder.consumerEncodingOffset();
            case CheckAckTimeoutDecoder.TEMPLATE_ID -> CheckAckTimeoutDecoder.consumerEncodingOffset();
            case RecallDecoder.TEMPLATE_ID -> RecallDecoder.consumerEncodingOffset();
            case ReportDemandDecoder.TEMPLATE_ID -> ReportDemandDecoder.consumerEncodingOffset();
            case KeepGroupDecoder.TEMPLATE_ID -> KeepGroupDecoder.consumerEncodingOffset();
            case StartFetchDecoder.TEMPLATE_ID -> StartFetchDecoder.consumerEncodingOffset();
            case SuspendConsumerDecoder.TEMPLATE_ID -> SuspendConsumerDecoder.consumerEncodingOffset();
            case TimeOutDeliveriesDecoder.TEMPLATE_ID -> TimeOutDeliveriesDecoder.consumerEncodingOffset();
            default -> ABSENT;
        };
    }
}
