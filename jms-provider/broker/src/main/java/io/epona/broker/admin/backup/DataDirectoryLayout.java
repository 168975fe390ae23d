package io.epona.broker.admin.backup;

import io.epona.files.FileStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** The names that distinguish a data directory from a backup, and from an unfinished restore or repair. */
public final class DataDirectoryLayout {
    public static final String JOURNAL = "journal";

    /** The name of a journal directory while a restore or a repair writes it. */
    public static final String UNFINISHED = "journal.unfinished";

    public static final String BACKUP_MANIFEST = "backup.manifest";

    private DataDirectoryLayout() {}

    /** Why no journal may be created in this data directory; empty if one may, or if it has one. */
    public static Optional<String> whyUnusable(Path data) throws IOException {
        if (FileStatus.exists(data.resolve(JOURNAL))) {
            return Optional.empty();
        } else if (FileStatus.exists(data.resolve(UNFINISHED))) {
            return Optional.of("a restore or repair into this directory has not finished; run it again, or delete "
                    + UNFINISHED + " to start without messages: directory=" + data);
        } else if (FileStatus.exists(data.resolve(BACKUP_MANIFEST))) {
            return Optional.of("this is a backup; make a data directory from it with epona restore: directory=" + data);
        }
        return Optional.empty();
    }
}
