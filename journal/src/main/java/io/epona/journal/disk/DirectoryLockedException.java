package io.epona.journal.disk;

import java.nio.file.Path;

/** Thrown when another owner, in this process or another, has locked a directory. */
public final class DirectoryLockedException extends Exception {
    private static final long serialVersionUID = 1;

    DirectoryLockedException(Path directory, String pid) {
        super("directory is held by a process: directory=" + directory + " pid=" + pid);
    }
}
