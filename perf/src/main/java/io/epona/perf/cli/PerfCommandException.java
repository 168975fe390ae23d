package io.epona.perf.cli;

/** A command failure with an exit code. The message is printed for the user, without a stack trace. */
final class PerfCommandException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    PerfCommandException(int exitCode, String message, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    int exitCode() {
        return exitCode;
    }
}
