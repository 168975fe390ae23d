package io.epona.cluster.membership;

import io.epona.cluster.files.CopyTarget;
import io.epona.cluster.membership.NodeLifecycle.Handler;
import io.epona.cluster.membership.NodeLifecycle.Step;
import io.epona.cluster.peer.PeerConnection;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;

/**
 * One pass over another node's files, for a resync or for {@code epona cluster seed}. Each file is a job, which fetches
 * only the blocks that the target lacks. A pass that fails leaves its work in the target, so the next one resumes.
 *
 * @param <F> describes a file of the source
 */
final class FileCopier<F> {
    private final NodeLifecycle lifecycle;
    private final Source<F> source;
    private final CopyTarget<F> target;
    private final PeerConnection.CopyProgress progress;

    /** The other node. Every method may block. */
    interface Source<F> {
        List<F> list() throws IOException;

        /** Updates a copy. Returns false if the node has dropped the file, and the pass can do without it. */
        boolean fetch(F file, Path copy, PeerConnection.CopyProgress progress) throws IOException;

        /** The pass is done with this file. */
        default void onPassed(F file) {
            // Only a bootstrap reports its position.
        }

        /** The pass is done with all files. */
        void finish() throws IOException;
    }

    FileCopier(NodeLifecycle lifecycle, Source<F> source, CopyTarget<F> target, PeerConnection.CopyProgress progress) {
        this.lifecycle = lifecycle;
        this.source = source;
        this.target = target;
        this.progress = progress;
    }

    void start(Step onDone, Handler<IOException> onFailed) {
        Handler<IOException> explained = cause -> onFailed.accept(
                cause instanceof EOFException ? new IOException("it has closed the connection", cause) : cause);
        lifecycle.start(this::begin, files -> next(files, onDone, explained), explained);
    }

    private Iterator<F> begin() throws IOException {
        List<F> files = source.list();
        target.retain(files);
        return files.iterator();
    }

    private void next(Iterator<F> files, Step onDone, Handler<IOException> onFailed) {
        lifecycle.start(
                () -> copyNext(files),
                isComplete -> {
                    if (isComplete) {
                        onDone.run();
                    } else {
                        next(files, onDone, onFailed);
                    }
                },
                onFailed);
    }

    /** Fetches at most one file, and returns whether the pass is complete. */
    private boolean copyNext(Iterator<F> files) throws IOException {
        while (files.hasNext()) {
            F file = files.next();
            boolean isMissing = !target.has(file);
            if (isMissing && source.fetch(file, target.draftOf(file), progress)) {
                target.add(file);
            }
            source.onPassed(file);
            if (isMissing) {
                return false;
            }
        }
        source.finish();
        return true;
    }
}
