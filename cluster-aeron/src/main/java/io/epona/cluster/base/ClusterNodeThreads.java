package io.epona.cluster.base;

/** Starts and awaits the threads of a node. */
public final class ClusterNodeThreads {
    private ClusterNodeThreads() {}

    public static Thread daemon(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    /**
     * Waits for a thread to end, even if the caller is interrupted: the caller may pass the thread's files to a new
     * owner next.
     */
    public static void join(Thread thread) {
        boolean wasInterrupted = false;
        while (thread.isAlive() && thread != Thread.currentThread()) {
            try {
                thread.join();
            } catch (InterruptedException _) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
