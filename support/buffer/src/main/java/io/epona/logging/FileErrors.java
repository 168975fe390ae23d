package io.epona.logging;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Map;

/**
 * Makes a file error name its path and operation. The JDK leaves out the path if an open file fails, which
 * {@link #naming} adds where it is known; and the operation always, which {@link #describe} adds where the error is
 * reported.
 */
public final class FileErrors {
    private static final Map<Class<?>, String> REASONS = Map.of(
            NoSuchFileException.class, "No such file or directory",
            AccessDeniedException.class, "Permission denied",
            FileAlreadyExistsException.class, "File exists",
            DirectoryNotEmptyException.class, "Directory not empty",
            NotDirectoryException.class, "Not a directory");

    private FileErrors() {}

    /** An operation on one file. */
    @FunctionalInterface
    public interface Operation<T> {
        T run() throws IOException;
    }

    /** Runs an operation, and throws its failure as {@link #of} returns it. */
    public static <T> T naming(String operation, Object file, Operation<T> action) throws IOException {
        try {
            return action.run();
        } catch (IOException e) {
            throw of(operation, file, e);
        }
    }

    /**
     * Adds the path and the operation to a failure. One that has a path, or that callers tell by its type, is returned
     * as it is.
     *
     * @param operation a verb, such as {@code write}
     */
    public static IOException of(String operation, Object file, IOException failure) {
        if (failure instanceof FileSystemException || failure instanceof ClosedChannelException) {
            return failure;
        }
        IOException named = new OperationFailedException(operation, String.valueOf(file), failure.getMessage());
        // Not as its cause: reports show the root cause, which must have the path.
        named.setStackTrace(failure.getStackTrace());
        return named;
    }

    /**
     * The message of any exception, or its type if it has none; that of a file error has the operation, path and
     * reason.
     */
    public static String describe(Throwable failure) {
        if (failure instanceof FileSystemException e
                && !(e instanceof OperationFailedException)
                && e.getFile() != null) {
            String reason = e.getReason() != null
                    ? e.getReason()
                    : REASONS.getOrDefault(e.getClass(), e.getClass().getSimpleName());
            String files = e.getFile() + (e.getOtherFile() == null ? "" : " to=" + e.getOtherFile());
            return format(operationOf(e), files, reason);
        }
        return failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage();
    }

    private static String format(String operation, String file, String reason) {
        return "cannot " + operation + ": file=" + file + " cause=" + reason;
    }

    /** By the method of the JDK's public API that has failed, so that no call of it needs a wrapper. */
    private static String operationOf(FileSystemException failure) {
        for (StackTraceElement frame : failure.getStackTrace()) {
            if (frame.getClassName().equals(Files.class.getName())) {
                String operation = operationOf(frame.getMethodName());
                if (operation != null) {
                    return operation;
                }
            } else if (frame.getClassName().equals("java.nio.channels.FileChannel")) {
                return "open";
            }
        }
        return "access";
    }

    private static String operationOf(String method) {
        return switch (method) {
            case "newInputStream", "readAllBytes" -> "read";
            case "newOutputStream" -> "write";
            case "newDirectoryStream" -> "list";
            case "createFile", "createSymbolicLink" -> "create";
            case "createDirectory", "createDirectories" -> "create directory";
            case "move" -> "rename";
            case "copy" -> "copy";
            case "delete", "deleteIfExists" -> "delete";
            case "setPosixFilePermissions" -> "set permissions";
            default -> null;
        };
    }

    private static final class OperationFailedException extends FileSystemException {
        private static final long serialVersionUID = 1;

        private final String operation;

        OperationFailedException(String operation, String file, String reason) {
            super(file, null, reason);
            this.operation = operation;
        }

        @Override
        public String getMessage() {
            return format(operation, getFile(), getReason());
        }

        /** Log lines quote this, and the name of a private class would not help their reader. */
        @Override
        public String toString() {
            return getMessage();
        }
    }
}
