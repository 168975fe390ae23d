package io.epona.server.shell;

/** A removable shutdown hook that runs when Ctrl-C or SIGTERM interrupts a command. */
public final class InterruptHook {
    private final Thread hook;

    private InterruptHook(Thread hook) {
        this.hook = hook;
    }

    /** Registers the action until {@link #disarm}. It runs at most once, on its own thread. */
    public static InterruptHook arm(Runnable action) {
        Thread hook = new Thread(action, "epona-interruption");
        Runtime.getRuntime().addShutdownHook(hook);
        return new InterruptHook(hook);
    }

    public void disarm() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The JVM is already shutting down, so the action has started and cannot be removed.
        }
    }
}
