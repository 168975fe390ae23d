package io.epona.server.journal;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.files.FileStatus;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import io.epona.protocol.text.TextLineReader;
import io.epona.tools.transfer.LossOrigin;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * The input of an import, which is read more than once: it is validated before anything is written. A pipe is copied to
 * a temporary file that only its owner can read. Confined to one thread.
 */
final class ExportFile implements Closeable {
    /** The version that has only messages, and no last record. */
    static final long MESSAGES_VERSION = 1;

    /** The version of every other export. Those between the two lack some of its records and fields. */
    static final long VERSION = 5;

    /** The record that ends a complete file. */
    static final String END = "end";

    private static final int DIGEST_LENGTH = 16;

    private final FileChannel channel;
    private final String description;
    private final long fromLine;
    private final boolean isMessagesOnly;

    private ExportFile(FileChannel channel, String description, long fromLine, boolean isMessagesOnly) {
        this.channel = channel;
        this.description = description;
        this.fromLine = fromLine;
        this.isMessagesOnly = isMessagesOnly;
    }

    /** The first line of an export. */
    record Header(String epona, long version) implements Row {
        Header(long version) {
            this("messages", version);
        }
    }

    /**
     * The fields of the record {@link #END}.
     *
     * @param siteRole null unless the journal is that of a site that is not the primary
     * @param origin null unless the file belongs to a loss report
     */
    record End(
            long messages,
            @Column("complete") boolean isComplete,
            @Column(omit = IF_NULL) String siteRole,

            @Column(value = LossOrigin.FIELD, omit = IF_NULL)
            LossOrigin origin)
            implements Row {}

    /**
     * @param file null for standard input
     * @param fromLine messages on earlier lines are skipped
     * @param isMessagesOnly whether all but the messages of queues and subscriptions is skipped
     */
    static ExportFile open(Path file, InputStream standardInput, long fromLine, boolean isMessagesOnly)
            throws IOException {
        if (file == null) {
            return new ExportFile(copy(standardInput), "from=standardInput", fromLine, isMessagesOnly);
        } else if (FileStatus.isDirectory(file)) {
            throw new IOException("input is a directory, not the output of epona journal export: file=" + file);
        } else if (FileStatus.isRegularFile(file)) {
            return new ExportFile(FileChannel.open(file), "file=" + file, fromLine, isMessagesOnly);
        }
        try (InputStream pipe = Files.newInputStream(file)) {
            return new ExportFile(copy(pipe), "file=" + file, fromLine, isMessagesOnly);
        }
    }

    private static FileChannel copy(InputStream input) throws IOException {
        Path path = Files.createTempFile("epona-import", ".jsonl");
        FileChannel copy = FileChannel.open(
                path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
        try {
            input.transferTo(Channels.newOutputStream(copy));
            return copy;
        } catch (IOException e) {
            copy.close();
            throw new IOException(
                    "cannot copy the input to a temporary file, name a regular file with --file: directory="
                            + path.getParent() + " cause=" + e.getMessage(),
                    e);
        }
    }

    /** Starts reading at the first line. Earlier readers must no longer be used. */
    ExportFileReader newReader() throws IOException {
        TextLineReader lines = new TextLineReader(Channels.newInputStream(channel.position(0)), description);
        return new ExportFileReader(lines, fromLine, isMessagesOnly);
    }

    /** Identifies the content, as 32 hexadecimal digits. Earlier readers must no longer be used. */
    String digest() throws IOException {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            new DigestInputStream(Channels.newInputStream(channel.position(0)), digest)
                    .transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(digest.digest(), 0, DIGEST_LENGTH);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    long fromLine() {
        return fromLine;
    }

    boolean skipsLines() {
        return fromLine > 2;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
