package io.epona.journal.disk;

import io.epona.files.FileStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Finds the file systems on which a user's or a group's quota may end before the free space does. */
final class MountQuotas {
    private static final Path MOUNTS = Path.of("/proc/self/mounts");

    /** A project's quota is left out, since Linux reports it as the free space. */
    private static final Pattern QUOTA_OPTION = Pattern.compile("(^|,)(usr|grp)j?quota[,=]");

    /** The mount options of these types do not show whether they have quotas. */
    private static final Pattern OPAQUE_TYPE = Pattern.compile("nfs\\d?|cifs|smb.*|ceph|lustre|gpfs|btrfs|zfs");

    private MountQuotas() {}

    /** Reads Linux's mount table. On other systems, only the type decides. */
    static boolean mayHaveQuota(FileStore store) throws IOException {
        List<String> mounts =
                FileStatus.exists(MOUNTS) ? Files.readAllLines(MOUNTS, StandardCharsets.ISO_8859_1) : List.of();
        return mayHaveQuota(store.name(), store.type(), mounts);
    }

    /** @param mounts lines with a device, a mount point, a type and options */
    static boolean mayHaveQuota(String device, String type, List<String> mounts) {
        return OPAQUE_TYPE.matcher(type).matches()
                || mounts.stream()
                        .map(line -> line.split(" "))
                        .anyMatch(fields -> fields.length > 3
                                && fields[0].equals(device)
                                && QUOTA_OPTION.matcher(fields[3] + ",").find());
    }
}
