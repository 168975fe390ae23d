package io.epona.jms.request;

import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.ShardRouting;
import io.epona.protocol.shard.BacklogOffer;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.BacklogSelection;
import io.epona.protocol.shard.TransferFragment;
import io.epona.protocol.wire.PutBacklogEncoder;
import io.epona.protocol.wire.TakeBacklogEncoder;
import java.util.List;

/** Defines the requests of a {@code ShardHandover}. */
public final class HandoverRequests {
    private HandoverRequests() {}

    /** Gives a source the receipt for its last fragment, and asks for the next. */
    public static AdminRequest<BacklogOffer> take(BacklogSelection selection, BacklogReceipt receipt) {
        return new AdminRequest<>(
                ShardRouting.ADDRESSED,
                BacklogOffer.class,
                "take backlog",
                List.of(receipt.reason()),
                (request, buffer, offset, header) -> new TakeBacklogEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .scope(selection.scope())
                        .targets(selection.targets())
                        .mapVersion(selection.mapVersion())
                        .lastMessage(selection.lastMessage())
                        .transfer(receipt.transfer())
                        .outcome(receipt.outcome())
                        .received(receipt.received())
                        .reason(receipt.reason())
                        .encodedLength());
    }

    /**
     * Gives a target a fragment, or asks whether it would take one.
     *
     * @param expected how many messages the next move may bring; 0 if that is not known
     */
    public static AdminRequest<BacklogReceipt> put(TransferFragment fragment, long expected) {
        return new AdminRequest<>(
                ShardRouting.ADDRESSED,
                BacklogReceipt.class,
                "put backlog",
                // The content is no text, and always fits into a frame.
                List.of(""),
                (request, buffer, offset, header) -> {
                    PutBacklogEncoder frame = new PutBacklogEncoder()
                            .wrapAndApplyHeader(buffer, offset, header)
                            .request(request)
                            .expected(expected);
                    fragment.encode(frame.fragment());
                    return frame.putContent(fragment.content(), 0, fragment.content().length)
                            .encodedLength();
                });
    }
}
