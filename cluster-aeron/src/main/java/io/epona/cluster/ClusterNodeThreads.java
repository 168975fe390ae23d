package io.epona.cluster;

/** Starts and awaits the threads of a node. */
final class ClusterNodeThreads {
    private ClusterNodeThreads() {}

    static Thread daemon(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Waits despite an interrupt, since the thread's files are the next owner's afterwards. */
    static void join(Thread thread) {
        boolean wasInterrupted = false;
        while (thread.isAlive() && thread != Thread.currentThread()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
