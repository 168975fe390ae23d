package io.epona.system.power;

import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A thread that repeats a step on a connection of its own. The connection resumes by itself after every outage. */
final class Client {
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private final String name;
    private volatile boolean isStopped;

    /** A send or a transaction. It leaves nothing open. */
    @FunctionalInterface
    interface Step {
        void run() throws Exception;
    }

    /** Starts the thread, which closes the connection when it ends. */
    Client(String name, XAConnection connection, Step step) throws JMSException {
        this.name = name;
        connection.start();
        Thread thread = new Thread(() -> repeat(connection, step), name);
        thread.setDaemon(true);
        thread.start();
    }

    private void repeat(XAConnection connection, Step step) {
        try (connection) {
            while (!isStopped) {
                step.run();
            }
        } catch (Exception | AssertionError e) {
            end.completeExceptionally(e);
        }
        end.complete(null);
    }

    /** Paces the calling client. */
    static void pause(long durationMs) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(durationMs));
    }

    /** Asks it to end after its current step. */
    void stop() {
        isStopped = true;
    }

    boolean hasEnded() {
        return end.isDone();
    }

    /** Throws if it has seen an exception. */
    void check() {
        if (end.isCompletedExceptionally()) {
            Throwable cause = end.handle((_, failure) -> failure).join();
            throw new AssertionError("client has failed: name=" + name + " cause=" + cause, cause);
        }
    }
}
