package io.epona.jms.link;

import io.epona.protocol.transport.ClientLoop;
import io.epona.protocol.transport.Transports;

/** The event loop that the connections of a {@link ClientRuntime} share; it lives as long as one of them does. Thread-safe. */
final class SharedLoop {
    /**
     * Created eagerly: an application server may have closed the class loader by the time the last connection closes.
     */
    private final RecordTraces traces = new RecordTraces();

    private ClientLoop loop;
    private SharedSockets sockets;
    private int userCount;

    /** The shared resources that a connection uses until it releases them. */
    record Lease(ClientLoop loop, SharedSockets sockets) {}

    synchronized Lease acquire() {
        if (userCount++ == 0) {
            loop = Transports.newClientLoop("epona-client");
            sockets = new SharedSockets();
        }
        return new Lease(loop, sockets);
    }

    /**
     * Call once per acquire, after disconnecting. The last call blocks until the loop's thread has terminated, so that
     * undeploying an application leaks nothing. Another application may connect meanwhile:
     * <ol>
     * <li>The last connection closes and detaches the loop, under the lock.
     * <li>A new connection finds no loop and starts its own.
     * <li>The old loop stops outside the lock, which blocks only the closing thread.
     * </ol>
     */
    void release() {
        ClientLoop unused = removeUser();
        if (unused != null) {
            unused.end();
            traces.clear();
        }
    }

    /** Returns the loop if this was its last user, else null. */
    private synchronized ClientLoop removeUser() {
        if (--userCount > 0) {
            return null;
        }
        ClientLoop unused = loop;
        loop = null;
        sockets = null;
        return unused;
    }
}
