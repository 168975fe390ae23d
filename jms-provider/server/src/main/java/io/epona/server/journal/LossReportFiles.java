package io.epona.server.journal;

import io.epona.journal.disk.DurableFileOperations;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.journal.disk.PrivateFileModes;
import io.epona.logging.FileErrors;
import io.epona.protocol.row.Row;
import io.epona.server.text.JsonWriter;
import io.epona.tools.site.LossReport;
import io.epona.tools.transfer.ExportedBrokerState;
import io.epona.tools.transfer.LossOrigin;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Writes the files of a loss report into a directory. Closing deletes them, unless they are finished. Confined to one
 * thread.
 */
final class LossReportFiles implements LossReport.Output, Closeable {
    /** Each XA branch may have a file. */
    private static final int OPEN_LIMIT = 16;

    private final Path directory;
    private final Set<Path> unfinished = new HashSet<>();
    private final Map<String, Writer> open = new LinkedHashMap<>(OPEN_LIMIT, 0.75f, true);

    /** @param directory missing or empty; null to write nothing */
    LossReportFiles(Path directory) throws IOException {
        this.directory = directory;
        if (directory != null) {
            new DurableFileOperations().createPrivate(directory);
            try (Stream<Path> content = Files.list(directory)) {
                if (content.findAny().isPresent()) {
                    throw new IOException(
                            "directory is not empty, and a loss report overwrites nothing: directory=" + directory);
                }
            }
        }
    }

    @Override
    public void beginExport(String file) throws IOException {
        write(file, new ExportFile.Header(ExportFile.VERSION));
    }

    @Override
    public void endExport(String file, long messageCount, LossOrigin origin) throws IOException {
        ExportFile.End end = new ExportFile.End(messageCount, true, null, origin);
        write(file, new ExportedBrokerState.Entry(ExportFile.END, end));
    }

    @Override
    public void write(String file, Row line) throws IOException {
        if (directory != null) {
            try {
                Writer writer = writer(file);
                JsonWriter.write(line, writer::write);
                writer.write('\n');
            } catch (IOException e) {
                throw FileErrors.of("write", directory.resolve(file), e);
            }
        }
    }

    private Writer writer(String file) throws IOException {
        if (!open.containsKey(file)) {
            closeAllBut(OPEN_LIMIT - 1);
            Path path = directory.resolve(file);
            if (!unfinished.contains(path)) {
                unfinished.add(Files.createFile(path, PrivateFileModes.ofFile(path)));
            }
            open.put(file, Files.newBufferedWriter(path, StandardOpenOption.APPEND));
        }
        return open.get(file);
    }

    private void closeAllBut(int count) throws IOException {
        while (open.size() > count) {
            open.remove(open.keySet().iterator().next()).close();
        }
    }

    /** Makes the files durable, since the operator may delete the old site's journal next. */
    void finish() throws IOException {
        if (directory == null) {
            return;
        }
        try {
            writer(LossReport.REDELIVERED);
            writer(LossReport.DIFFERENCES);
            closeAllBut(0);
            for (Path path : unfinished) {
                try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
                    file.force(true);
                }
            }
            new FileSystemDirectory(directory).sync();
        } catch (IOException e) {
            throw FileErrors.of("write", directory, e);
        }
        unfinished.clear();
    }

    @Override
    public void close() throws IOException {
        try {
            closeAllBut(0);
        } finally {
            for (Path path : unfinished) {
                Files.deleteIfExists(path);
            }
        }
    }
}
