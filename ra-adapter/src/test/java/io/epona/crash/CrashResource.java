package io.epona.crash;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Stores its prepared branches as files, and halts the JVM in the phase that the system property {@code crash.in}
 * names: {@code prepare} or {@code commit}. Thread-safe.
 * <ol>
 * <li>The first transaction completes, and the others wait for it: GlassFish recovers nothing until it has a log.
 * <li>The second halts the JVM.
 * <li>If that happens in {@code commit}, the third waits for it in {@code prepare}: it is in doubt at the broker, while
 * the second may have been committed there.
 * </ol>
 */
final class CrashResource implements XAResource {
    private static final String STEP = System.getProperty("crash.in");
    private static final AtomicInteger PREPARED = new AtomicInteger();
    private static final CountDownLatch FIRST = new CountDownLatch(1);
    private static final CountDownLatch THIRD = new CountDownLatch(1);
    private static final CountDownLatch END = new CountDownLatch(1);

    private final Path directory = Path.of(System.getProperty("crash.directory"));

    /** An Xid, parsed from a file name. */
    private record Branch(int getFormatId, byte[] getGlobalTransactionId, byte[] getBranchQualifier) implements Xid {
        static Branch of(Path file) {
            String[] parts = file.getFileName().toString().split("_", -1);
            HexFormat hex = HexFormat.of();
            return new Branch(Integer.parseInt(parts[0]), hex.parseHex(parts[1]), hex.parseHex(parts[2]));
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Branch that
                    && getFormatId == that.getFormatId
                    && Arrays.equals(getGlobalTransactionId, that.getGlobalTransactionId)
                    && Arrays.equals(getBranchQualifier, that.getBranchQualifier);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(getGlobalTransactionId) + Arrays.hashCode(getBranchQualifier);
        }
    }

    private Path file(Xid xid) {
        HexFormat hex = HexFormat.of();
        return directory.resolve(xid.getFormatId() + "_" + hex.formatHex(xid.getGlobalTransactionId()) + "_"
                + hex.formatHex(xid.getBranchQualifier()));
    }

    private static void await(CountDownLatch event) throws XAException {
        try {
            event.await();
        } catch (InterruptedException e) {
            throw failure(e);
        }
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        int number = STEP == null ? 0 : PREPARED.incrementAndGet();
        if (number > 1) {
            await(FIRST);
        }
        try {
            Files.createFile(file(xid));
        } catch (IOException e) {
            throw failure(e);
        }
        if (number > 1 && "prepare".equals(STEP)) {
            Runtime.getRuntime().halt(1);
        } else if (number > 2) {
            THIRD.countDown();
            await(END);
        }
        return XA_OK;
    }

    @Override
    public void commit(Xid xid, boolean isOnePhase) throws XAException {
        if (FIRST.getCount() == 0 && "commit".equals(STEP)) {
            await(THIRD);
            Runtime.getRuntime().halt(1);
        }
        forget(xid);
        FIRST.countDown();
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        forget(xid);
        FIRST.countDown();
    }

    @Override
    public void forget(Xid xid) throws XAException {
        try {
            Files.deleteIfExists(file(xid));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static XAException failure(Exception cause) {
        XAException failure = new XAException(XAException.XAER_RMFAIL);
        failure.initCause(cause);
        return failure;
    }

    @Override
    public Xid[] recover(int flag) {
        List<Xid> found = new ArrayList<>();
        if ((flag & TMSTARTRSCAN) != 0) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
                files.forEach(file -> found.add(Branch.of(file)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return found.toArray(Xid[]::new);
    }

    @Override
    public void start(Xid xid, int flags) {
        // A branch does no work.
    }

    @Override
    public void end(Xid xid, int flags) {
        // A branch does no work.
    }

    @Override
    public boolean isSameRM(XAResource other) {
        return other == this;
    }

    @Override
    public int getTransactionTimeout() {
        return 0;
    }

    @Override
    public boolean setTransactionTimeout(int seconds) {
        return false;
    }
}
