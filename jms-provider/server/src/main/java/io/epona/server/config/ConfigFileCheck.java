package io.epona.server.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * Validates the keys and values of a running node's configuration file whenever it changes. The file is never reloaded,
 * so an error would otherwise show only when the node has stopped and does not start again. Thread-safe.
 */
final class ConfigFileCheck implements Supplier<String> {
    private final Path file;
    private List<Object> readStamp;
    private String error = "";

    ConfigFileCheck(Path file) {
        this.file = file;
    }

    /** Returns the error, or an empty string. May block. */
    @Override
    public synchronized String get() {
        List<Object> stamp = stamp();
        if (!stamp.equals(readStamp)) {
            readStamp = stamp;
            try {
                ServerConfiguration.read(file);
                error = "";
            } catch (ConfigException e) {
                error = e.getMessage();
            }
        }
        return error;
    }

    private List<Object> stamp() {
        try {
            return List.of(Files.getLastModifiedTime(file), Files.size(file), Files.isReadable(file));
        } catch (IOException e) {
            return List.of(e.getClass());
        }
    }
}
