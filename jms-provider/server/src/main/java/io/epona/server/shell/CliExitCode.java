package io.epona.server.shell;

/** The exit codes of {@code epona}. */
public final class CliExitCode {
    /** The command succeeded. */
    public static final int OK = 0;
    /** The command failed, in whole or in part; standard error has the reason. */
    public static final int FAILED = 1;
    /** The command line is invalid. */
    public static final int USAGE = 2;
    /** The broker could not start because of its configuration, data directory or address. */
    public static final int START_REFUSED = 3;

    /** The command ran, but its result is incomplete or needs attention. */
    public static final int INCOMPLETE = 4;

    /** Only on request: restarting the broker cannot help. Service managers know this code as {@code EX_CONFIG}. */
    public static final int PERMANENT_FAILURE = 78;

    private CliExitCode() {}
}
