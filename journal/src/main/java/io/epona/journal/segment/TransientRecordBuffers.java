package io.epona.journal.segment;

import io.epona.buffer.NioBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The views of very long records that become invalid at the next flush, when they are emptied. The garbage collector
 * could not free their direct memory otherwise: every idle cursor and every flyweight would keep the last record that
 * it has seen. Owner thread only.
 */
public final class TransientRecordBuffers {
    /** Records up to this size, which include every message of 16 MiB, are not worth allocating again. */
    public static final int MAX_KEPT_LENGTH = 18 * 1024 * 1024;

    private static final byte[] NOTHING = {};

    private final List<NioBuffer> views = new ArrayList<>();

    public void add(NioBuffer view) {
        views.add(view);
    }

    /** Called at each flush. */
    public void release() {
        if (!views.isEmpty()) {
            views.forEach(view -> view.wrap(NOTHING));
            views.clear();
        }
    }
}
