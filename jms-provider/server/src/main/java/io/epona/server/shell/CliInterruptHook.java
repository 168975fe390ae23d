package io.epona.server.shell;

/** A removable shutdown hook that runs when Ctrl-C or SIGTERM interrupts a command. */
public final class CliInterruptHook {
    private final Thread hook;

    private CliInterruptHook(Thread hook) {
        this.hook = hook;
    }

    /** Registers the action until {@link #disarm}. It runs at most once, on its own thread. */
    public static CliInterruptHook arm(Runnable action) {
        Thread hook = new Thread(action, "epona-interruption");
        Runtime.getRuntime().addShutdownHook(hook);
        return new CliInterruptHook(hook);
    }

    public void disarm() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down, so the action has started and cannot be removed.
        }
    }
}
