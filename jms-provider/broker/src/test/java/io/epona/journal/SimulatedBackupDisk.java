package io.epona.journal;

import io.epona.journal.disk.StorageDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A {@link SimulatedDisk} that is the target of backups. */
public final class SimulatedBackupDisk {
    private final SimulatedDisk disk = new SimulatedDisk();

    public StorageDirectory directory() {
        return disk;
    }

    /** Returns a list that from now on receives, before each change, what a power loss would leave. */
    public List<StorageDirectory> recordCrashes(Random random) {
        List<StorageDirectory> images = new ArrayList<>();
        disk.beforeEachChange(_ -> images.add(disk.afterCrash(SimulatedDisk.Crash.any(random))));
        return images;
    }

    /** The files after a power loss at this moment, if nothing unsynced has reached the disk. */
    public StorageDirectory syncedPart() {
        return disk.afterCrash(new SimulatedDisk.Crash(new Random(0), 0, 512));
    }

    /** Fails one fsync of a file or of the directory, after this many others. Its data stays readable. */
    public void failFsyncAfter(int count) {
        long failing = disk.forceCount() + count + 1;
        disk.beforeEachChange(_ -> {
            if (disk.forceCount() == failing) {
                disk.beforeEachChange(_ -> {});
                disk.failNextForce(new IOException("Input/output error"));
            }
        });
    }

    /** Lets the files grow by only this much; {@link Long#MAX_VALUE} for no limit. */
    public void leaveRoom(long length) {
        disk.limitTo(length == Long.MAX_VALUE ? length : disk.usedSpace() + length);
    }

    /** Flips a bit in the middle of a file. */
    public void damage(String name) {
        byte[] content = disk.content(name);
        content[content.length / 2] ^= 1;
        disk.put(name, content);
    }
}
