package io.epona.tools.backup;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.segment.SegmentHeader;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Shows the files of a backup under their segments' names, so that recovery can read it in place. Read-only. */
final class BackupJournalView implements StorageDirectory {
    private final StorageDirectory backup;
    private final Consumer<BackupSegmentFile> onOpened;
    private final Map<String, BackupSegmentFile> files = new HashMap<>();

    BackupJournalView(StorageDirectory backup, BackupManifest manifest, Consumer<BackupSegmentFile> onOpened) {
        this.backup = backup;
        this.onOpened = onOpened;
        manifest.files().forEach(file -> files.put(SegmentHeader.fileName(file.base()), file));
    }

    @Override
    public List<String> list() {
        return List.copyOf(files.keySet());
    }

    @Override
    public DiskFile openToRead(String name) throws IOException {
        BackupSegmentFile file = files.get(name);
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        onOpened.accept(file);
        return backup.openToRead(file.name());
    }

    @Override
    public DiskFile open(String name) throws IOException {
        throw readOnly();
    }

    @Override
    public void rename(String from, String to) throws IOException {
        throw readOnly();
    }

    @Override
    public void delete(String name) throws IOException {
        throw readOnly();
    }

    @Override
    public void sync() throws IOException {
        throw readOnly();
    }

    private IOException readOnly() {
        return new IOException("backup is read-only: directory=" + backup);
    }

    @Override
    public long usableSpace() {
        return 0;
    }

    @Override
    public String type() throws IOException {
        return backup.type();
    }

    @Override
    public String toString() {
        return backup.toString();
    }
}
