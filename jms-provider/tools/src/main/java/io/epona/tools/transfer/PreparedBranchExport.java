package io.epona.tools.transfer;

import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.transaction.XaBranchWork;
import io.epona.broker.transaction.large.LargeTransactionIterator;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.tools.inspect.OfflineMessageReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A prepared XA branch of a recovered journal, with the messages that it sent. */
public final class PreparedBranchExport {
    private final XaBranch branch;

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
    public boolean forEachSent(OfflineMessageReader reader, Consumer<Map<String, Object>> messages) throws IOException {
        List<StoredMessage> inMemory = new ArrayList<>();
        branch.work().forEachSent((message, send) -> {
            StoredMessage copy = StoredMessage.of(message.bytes());
            inMemory.add(new StoredMessage(copy.buffer(), 0, copy.length(), message.checksum()));
        });
        for (StoredMessage sent : inMemory) {
            Map<String, Object> message = reader.decode(sent);
            if (message == null) {
                return false;
            }
            messages.accept(entry(message, false));
        }
        for (XaBranchWork.SpilledSends spilled : branch.work().spilledSends()) {
            LargeTransactionIterator iterator =
                    new LargeTransactionIterator(spilled.transaction().parts());
            while (iterator.next()) {
                Map<String, Object> message = reader.message(0, iterator.chunk().position(iterator.index()));
                if (message == null) {
                    return false;
                }
                messages.accept(entry(message, true));
            }
        }
        return true;
    }

    private Map<String, Object> entry(Map<String, Object> message, boolean isLarge) {
        if (message.isEmpty()) {
            return message;
        }
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("destination", message.get("destination"));
        entry.put("branch", branch.xid().toString());
        if (isLarge) {
            entry.put("large", true);
        }
        entry.putAll(message);
        return entry;
    }
}
