package io.epona.broker.settings;

/**
 * How much of its process a broker uses at most. Near a budget it slows down or rejects producers, new destinations and
 * new connections; consumers and administrators keep working.
 *
 * @param heap bytes for backlogs, messages in memory, destinations, transactions and clients, by the broker's estimate.
 *     Consumers and administrators have a reserve of five sixteenths on top
 * @param directMemory bytes from which the buffers of the sockets and the journal get their shares
 * @param openFiles file descriptors for the sockets and the journal
 */
public record Budgets(long heap, long directMemory, int openFiles) {
    private static final long MAX_BYTES = 1L << 50;

    /** More than any process has. */
    public static final Budgets UNLIMITED = new Budgets(MAX_BYTES, MAX_BYTES, Integer.MAX_VALUE);

    private static final long MIN_DIRECT_MEMORY = 4 * 1024 * 1024;

    /** The journal keeps up to 64 segments open to read; the others are for writing, checkpoints and indexes. */
    private static final int JOURNAL_FILES = 96;

    private static final int MIN_SOCKETS = 16;

    /** Heap for the TLS state of a socket. */
    private static final int TLS_SOCKET_BYTES = 16 * 1024;

    /** @throws IllegalArgumentException if one is out of its range */
    public Budgets {
        if (heap <= 0 || heap > MAX_BYTES || directMemory < MIN_DIRECT_MEMORY || openFiles <= 0) {
            throw new IllegalArgumentException("budget is out of range: heap=" + heap + " allowed=1.." + MAX_BYTES
                    + " directMemory=" + directMemory + " minimum=" + MIN_DIRECT_MEMORY + " openFiles=" + openFiles
                    + " minimum=1");
        }
    }

    /**
     * The defaults: half of the heap, the JVM's limit of direct memory, and the descriptors that are free now but for
     * an eighth of the limit, which is left to the rest of the process.
     */
    public static Budgets ofProcess() {
        long files = ProcessLimits.maxOpenFiles();
        long free = files - files / 8 - ProcessLimits.openFileCount();
        return new Budgets(
                Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / 2),
                Math.max(MIN_DIRECT_MEMORY, ProcessLimits.maxDirectMemory()),
                (int) Math.max(1, Math.min(Integer.MAX_VALUE, free)));
    }

    /** The same with another budget of heap. */
    public Budgets withHeap(long bytes) {
        return new Budgets(bytes, directMemory, openFiles);
    }

    /** How many sockets of clients may be open. With TLS they take a quarter of the heap budget at most. */
    public int sockets(boolean hasTls) {
        long fitting = Math.min(openFiles - JOURNAL_FILES, hasTls ? heap / 4 / TLS_SOCKET_BYTES : Integer.MAX_VALUE);
        return (int) Math.max(MIN_SOCKETS, fitting);
    }

    /** Bytes for frames that are partly received, and as many again for those that are not sent yet. */
    public long socketBuffers() {
        return directMemory / 8;
    }

    /** Bytes for records that wait for the disk, and at most as many each for the log's tail and the read cache. */
    public long journalBuffers() {
        return directMemory / 16;
    }
}
