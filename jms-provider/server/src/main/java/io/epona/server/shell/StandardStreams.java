package io.epona.server.shell;

import io.epona.server.text.InertLineWriter;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Model.CommandSpec;

/**
 * A command's standard input and output, as bytes.
 *
 * @param terminalCheck tells whether the output is a terminal; it is called on demand, since it may load a console
 */
public record StandardStreams(InputStream in, OutputStream out, BooleanSupplier terminalCheck) {
    private static final int BUFFER_LENGTH = 64 * 1024;

    /** The top-level command, which owns the streams. */
    public interface Owner {
        StandardStreams streams();
    }

    /** Streams that are no terminal. */
    public StandardStreams(InputStream in, OutputStream out) {
        this(in, out, () -> false);
    }

    /** The process's own streams. {@code System.out} would swallow a failed write, and a received message with it. */
    public static StandardStreams ofProcess() {
        return new StandardStreams(System.in, new FileOutputStream(FileDescriptor.out), Terminals::isStandardOutput);
    }

    /** Whether {@link #out} is known to be a terminal. */
    public boolean isOutTerminal() {
        return terminalCheck.getAsBoolean();
    }

    /** Waits until what was written to {@link #out} is on disk, if that is a file. */
    public void syncOut() throws IOException {
        if (out instanceof FileOutputStream file && hasPosition(file)) {
            file.getChannel().force(false);
        }
    }

    /** A pipe, socket or terminal cannot seek, and a device such as {@code /dev/null} stays at position 0. */
    private static boolean hasPosition(FileOutputStream stream) {
        try {
            return stream.getChannel().position() > 0;
        } catch (IOException _) {
            return false;
        }
    }

    /** The streams of a running command. */
    public static StandardStreams of(CommandSpec command) {
        return ((Owner) command.root().userObject()).streams();
    }

    /**
     * Standard output in UTF-8, whatever the locale, and buffered. A failed write throws {@link UncheckedIOException},
     * so that a listing ends when its pipe is closed or its disk is full.
     */
    public PrintWriter bufferedOut() {
        return buffered(out, "standard output");
    }

    /** Like {@link #bufferedOut()}, for a stream with this name. Closing the writer leaves the stream open. */
    public static PrintWriter buffered(OutputStream target, String name) {
        return new InertLineWriter(
                new OutputStreamWriter(
                        new BufferedOutputStream(new UncheckedOutput(target, name), BUFFER_LENGTH),
                        StandardCharsets.UTF_8),
                false);
    }

    /** {@link PrintWriter} swallows an {@link IOException}, but not an unchecked one. The target must not buffer. */
    private static final class UncheckedOutput extends OutputStream {
        private final OutputStream target;
        private final String name;

        UncheckedOutput(OutputStream target, String name) {
            this.name = name;
            this.target = target;
        }

        @Override
        public void write(int value) {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            try {
                target.write(bytes, offset, length);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot write to " + name + ": cause=" + e.getMessage(), e);
            }
        }
    }
}
