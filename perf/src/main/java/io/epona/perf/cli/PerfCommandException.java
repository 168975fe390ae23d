package io.epona.perf.cli;

/** A command failure with an exit code. The message is printed for the user, without a stack trace. */
final class PerfCommandException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int exitCode;

    PerfCommandException(int exitCode, String message, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
    }

    /** Throws a usage error unless the values, such as {@code rounds=0 minimum=1}, are allowed. */
    static void require(boolean isAllowed, String values) throws PerfCommandException {
        if (!isAllowed) {
            throw new PerfCommandException(PerfExitCode.USAGE, "value not allowed: " + values, null);
        }
    }

    int exitCode() {
        return exitCode;
    }
}
