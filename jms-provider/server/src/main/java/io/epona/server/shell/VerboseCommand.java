package io.epona.server.shell;

/** A command that supports {@code --verbose}, which prints the stack trace of a failure. */
public interface VerboseCommand {
    boolean isVerbose();
}
