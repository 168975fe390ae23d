package io.epona.broker.message.page;

import io.epona.journal.JournalReads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The pages that reader threads are loading, or have loaded last. A page that is freed during its read is forgotten at
 * once, so nobody sees what that read finds. Confined to the thread that owns the page file.
 */
final class PageLoads {
    /** A page usually has 2 to 8 KiB. */
    static final int MAX_COUNT = 256;

    private final ScratchFile file;
    private final JournalReads reads;
    /** By the page's first block, the least recently used first. */
    private final Map<Integer, Load> loads = new LinkedHashMap<>(16, 0.75f, true);
    /**
     * The first blocks of the pages that were evicted before their readers came back. Those then read them from the
     * operating system's page cache, or very many readers could evict each other's pages for ever.
     */
    private final BitSet displaced = new BitSet();

    private static final class Load {
        private JournalReads.Pending pending;
        /** Null until the read has succeeded. The reader thread allocates it, so a waiting read takes no buffer. */
        private volatile ByteBuffer content;

        /** Whether a reader has parked for it, and has not come back yet. */
        private boolean isAwaited;
    }

    PageLoads(ScratchFile file, JournalReads reads) {
        this.file = file;
        this.reads = reads;
    }

    /** Whether the read of a page has ended, even with a failure. If not, the caller may park. */
    boolean fetch(PageFile.Page page) {
        if (displaced.get(page.block())) {
            return true;
        }
        Load load = start(page);
        load.isAwaited = !load.pending.fetch();
        return !load.isAwaited;
    }

    void readAhead(PageFile.Page page) {
        if (loads.size() < MAX_COUNT || !loads.values().iterator().next().isAwaited) {
            start(page);
        }
    }

    private Load start(PageFile.Page page) {
        Load known = loads.get(page.block());
        if (known != null) {
            return known;
        } else if (loads.size() == MAX_COUNT) {
            evictOldest();
        }
        Load load = new Load();
        load.pending = reads.start(page.length(), () -> read(page, load));
        loads.put(page.block(), load);
        return load;
    }

    private void evictOldest() {
        Iterator<Map.Entry<Integer, Load>> all = loads.entrySet().iterator();
        Map.Entry<Integer, Load> oldest = all.next();
        displaced.set(oldest.getKey(), oldest.getValue().isAwaited);
        all.remove();
    }

    /** Runs on a reader thread. */
    private void read(PageFile.Page page, Load load) {
        ByteBuffer content = ByteBuffer.allocate(page.length());
        try {
            file.read(page.offset(), content);
            load.content = content.flip();
        } catch (IOException _) {
            // The file may have been shortened. If the page is still needed, the owner's own read reports the failure.
            load.content = null;
        }
    }

    /** Copies a page to a buffer if it has been loaded, and returns whether it has. */
    boolean copy(PageFile.Page page, ByteBuffer destination) {
        displaced.clear(page.block());
        Load load = loads.get(page.block());
        ByteBuffer content = load == null ? null : load.content;
        if (content != null) {
            destination.put(content.duplicate());
        }
        return content != null;
    }

    void forget(PageFile.Page page) {
        displaced.clear(page.block());
        loads.remove(page.block());
    }
}
