package io.epona.server.shell;

import java.io.BufferedWriter;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Model.CommandSpec;

/** A command's standard input and output, as bytes. */
public record StandardStreams(InputStream in, OutputStream out) {
    /** The top-level command, which owns the streams. */
    public interface Owner {
        StandardStreams streams();
    }

    /** The process's own streams. {@code System.out} would swallow a failed write, and a received message with it. */
    public static StandardStreams ofProcess() {
        return new StandardStreams(System.in, new FileOutputStream(FileDescriptor.out));
    }

    /** The streams of a running command. */
    public static StandardStreams of(CommandSpec command) {
        return ((Owner) command.root().userObject()).streams();
    }

    /** Standard output in UTF-8, whatever the locale, and buffered. */
    public PrintWriter bufferedOut() {
        return new PrintWriter(new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8)));
    }
}
