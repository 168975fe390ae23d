package io.epona.system.power;

import java.util.Locale;

/** The file systems under test. */
enum FileSystemType {
    /** Few inodes, initialized at once, since the kernel would otherwise do that in the background of the trial. */
    EXT4("mkfs.ext4 -q -F -b 4096 -N 20000 -m 0 -E nodiscard,lazy_itable_init=0", 512),
    /** Its log replay can reject a directory block that is torn, so its blocks are kept or lost whole. */
    XFS("mkfs.xfs -q -f -K", 4096);

    private final String mkfs;
    private final int atomicWriteLength;

    FileSystemType(String mkfs, int atomicWriteLength) {
        this.mkfs = mkfs;
        this.atomicWriteLength = atomicWriteLength;
    }

    /** The shell command that creates it, without the name of the image. */
    String mkfs() {
        return mkfs;
    }

    /** The smallest piece into which a power loss tears a write. */
    int atomicWriteLength() {
        return atomicWriteLength;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
