package io.epona.server.text;

import io.epona.logging.InertText;
import java.io.PrintWriter;
import java.io.Writer;

/**
 * The writer of a command's output. {@link #println(String)} prints exactly one line of
 * {@linkplain InertText inert text}, whatever clients have put into the names in it. {@code print} is for what a
 * command has escaped itself, or means as a control sequence.
 */
public final class InertLineWriter extends PrintWriter {
    public InertLineWriter(Writer target, boolean flushesLines) {
        super(target, flushesLines);
    }

    @Override
    public void println(String line) {
        super.println(InertText.escape(String.valueOf(line)));
    }

    @Override
    public void println(Object line) {
        println(String.valueOf(line));
    }
}
