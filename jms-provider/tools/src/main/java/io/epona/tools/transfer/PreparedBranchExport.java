package io.epona.tools.transfer;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;

import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.transaction.XaBranchWork;
import io.epona.broker.transaction.large.LargeTransactionIterator;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import io.epona.tools.inspect.ExportedMessage;
import io.epona.tools.inspect.OfflineMessageReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A prepared XA branch of a recovered journal, with the messages that it sent. */
public final class PreparedBranchExport {
    private final XaBranch branch;

    private record BranchState(
            String branch,
            @Column(value = "large", omit = IF_EMPTY) boolean isLarge) implements Row {}

    PreparedBranchExport(XaBranch branch) {
        this.branch = branch;
    }

    public ExportedXaBranch exported() {
        return ExportedXaBranch.of(branch);
    }

    /**
     * Reads the messages that the branch sent, in order.
     *
     * @param messages receives each as {@link OfflineMessageReader#message} returns it
     * @return false if one is no longer at its position
     */
    public boolean forEachSent(OfflineMessageReader reader, Consumer<ExportedMessage> messages) throws IOException {
        List<StoredMessage> inMemory = new ArrayList<>();
        branch.work().forEachSent((message, _) -> {
            StoredMessage copy = StoredMessage.of(message.bytes());
            inMemory.add(new StoredMessage(copy.buffer(), 0, copy.length(), message.checksum()));
        });
        for (StoredMessage sent : inMemory) {
            ExportedMessage message = reader.decode(sent);
            if (message == null) {
                return false;
            }
            messages.accept(entry(message, false));
        }
        for (XaBranchWork.SpilledSends spilled : branch.work().spilledSends()) {
            LargeTransactionIterator iterator =
                    new LargeTransactionIterator(spilled.transaction().parts());
            while (iterator.next()) {
                ExportedMessage message = reader.message(0, iterator.chunk().position(iterator.index()));
                if (message == null) {
                    return false;
                }
                messages.accept(entry(message, true));
            }
        }
        return true;
    }

    private ExportedMessage entry(ExportedMessage message, boolean isLarge) {
        return message.isDamaged()
                ? message
                : message.with(
                        message.destination(), new BranchState(branch.xid().toString(), isLarge));
    }
}
