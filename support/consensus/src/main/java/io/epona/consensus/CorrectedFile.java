package io.epona.consensus;

import io.epona.files.FileStatus;
import java.io.File;
import java.io.FilenameFilter;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Replaces Aeron's calls of the methods of {@link File} that report an I/O error as an absent file. Aeron would
 * initialize an existing catalog as a new one, or keep the files of a log that it truncates. These methods throw
 * {@link UncheckedIOException} instead.
 */
public final class CorrectedFile {
    private CorrectedFile() {}

    /** Replaces {@link File#exists}. */
    public static boolean exists(File file) {
        try {
            return FileStatus.exists(file.toPath());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces {@link File#length}. */
    public static long length(File file) {
        try {
            return FileStatus.size(file.toPath());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces {@link File#list()}. An absent directory is empty. */
    public static String[] list(File directory) {
        return list(directory, (_, _) -> true);
    }

    /** Replaces {@link File#list(FilenameFilter)}. An absent directory is empty. */
    public static String[] list(File directory, FilenameFilter filter) {
        try {
            return FileStatus.list(directory.toPath()).stream()
                    .map(entry -> entry.getFileName().toString())
                    .filter(name -> filter.accept(directory, name))
                    .toArray(String[]::new);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
