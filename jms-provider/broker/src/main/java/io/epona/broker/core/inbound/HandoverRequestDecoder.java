package io.epona.broker.core.inbound;

import io.epona.broker.admin.AdminRequest;
import io.epona.broker.admin.handover.HandoverSource;
import io.epona.broker.admin.handover.HandoverTarget;
import io.epona.broker.admin.handover.HoldDeadline;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.BrokerConnection;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.BacklogSelection;
import io.epona.protocol.shard.HoldResolution;
import io.epona.protocol.shard.TransferFragment;
import io.epona.protocol.wire.HandoverScope;
import io.epona.protocol.wire.PutBacklogDecoder;
import io.epona.protocol.wire.ResolveHoldDecoder;
import io.epona.protocol.wire.TakeBacklogDecoder;
import io.epona.protocol.wire.TransferOutcome;

/** Decodes the requests by which a client carries stored messages from one shard to another. Event loop only. */
public record HandoverRequestDecoder(HandoverSource source, HandoverTarget target, HoldDeadline deadline) {
    void take(AdminRequest request, TakeBacklogDecoder frame) throws RequestRejectedException {
        HandoverScope scope = EnumFieldDecoder.of(frame::scope, HandoverScope.NULL_VAL);
        TransferOutcome outcome = EnumFieldDecoder.of(frame::outcome, TransferOutcome.NULL_VAL);
        source.take(
                request,
                new BacklogSelection(scope, frame.targets(), frame.mapVersion(), frame.lastMessage()),
                new BacklogReceipt(frame.transfer(), outcome, frame.received(), frame.reason()));
    }

    void put(AdminRequest request, PutBacklogDecoder frame) throws RequestRejectedException {
        int offset = frame.limit() + PutBacklogDecoder.contentHeaderLength();
        target.put(
                request,
                frame.expected(),
                TransferFragment.decode(frame.fragment(), frame.buffer(), offset, frame.contentLength()));
    }

    void resolve(BrokerConnection connection, ResolveHoldDecoder frame) {
        deadline.onMessage(connection, HoldResolution.decode(frame));
    }
}
