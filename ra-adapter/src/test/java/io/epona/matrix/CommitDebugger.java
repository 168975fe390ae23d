package io.epona.matrix;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.event.LocatableEvent;
import com.sun.jdi.request.EventRequest;
import com.sun.jdi.request.EventRequestManager;
import com.sun.jdi.request.MethodExitRequest;
import java.util.List;
import java.util.Map;

/**
 * Suspends a server's threads at chosen points of a two-phase commit with the broker and the database. A debugger needs
 * no change to the server's configuration, and works whichever resource the server calls first. Closing it resumes the
 * threads. Confined to the test's thread.
 */
public final class CommitDebugger implements AutoCloseable {
    private static final List<String> RESOURCES =
            List.of("io.epona.jms.facade.EponaXAResource", "org.postgresql.xa.PGXAConnection");

    private final VirtualMachine jvm;
    private final EventRequestManager requests;
    private final OrderLedger orders;
    private final int branches;

    /** A point in the commit of a transaction. */
    public enum Point {
        /** All branches but one are prepared. */
        BETWEEN_PREPARES,
        /** All branches are prepared, and the last call has not yet returned to the server. */
        BEFORE_DECISION,
        /** The server has logged its decision to commit, and told no resource. */
        AFTER_DECISION,
        /** One branch is committed. */
        BETWEEN_COMMITS
    }

    /** Attaches to an idle server, and observes one order. */
    public CommitDebugger(InstalledServer server, OrderLedger orders) throws Exception {
        this.orders = orders;
        AttachingConnector connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(each -> each.name().equals("com.sun.jdi.SocketAttach"))
                .findFirst()
                .orElseThrow();
        Map<String, Connector.Argument> arguments = connector.defaultArguments();
        arguments.get("hostname").setValue("127.0.0.1");
        arguments.get("port").setValue(Integer.toString(server.debugPort()));
        jvm = connector.attach(arguments);
        requests = jvm.eventRequestManager();
        branches = countBranches();
        orders.assertBalanced();
    }

    private int countBranches() throws InterruptedException {
        setBreakpoints("prepare");
        setBreakpoints("commit");
        orders.send(1);
        int count = 0;
        LocatableEvent event = nextEvent();
        while (event.location().method().name().equals("prepare")) {
            count++;
            event.thread().resume();
            event = nextEvent();
        }
        requests.deleteAllBreakpoints();
        event.thread().resume();
        return count;
    }

    /** The branches of each transaction: two, or three if the server does not join the bean's send to its delivery. */
    public int branches() {
        return branches;
    }

    /** Sends one order to an otherwise idle server, and blocks until its transaction is suspended at the point. */
    public void suspendAt(Point point) throws InterruptedException {
        switch (point) {
            case BETWEEN_PREPARES -> runToCall("prepare", branches);
            case BEFORE_DECISION -> runToReturn(runToCall("prepare", branches));
            case AFTER_DECISION -> runToCall("commit", 1);
            case BETWEEN_COMMITS -> runToCall("commit", 2);
            default -> throw new AssertionError(point);
        }
    }

    private LocatableEvent runToCall(String method, int number) throws InterruptedException {
        setBreakpoints(method);
        orders.send(1);
        LocatableEvent event = nextEvent();
        for (int call = 1; call < number; call++) {
            event.thread().resume();
            event = nextEvent();
        }
        requests.deleteAllBreakpoints();
        return event;
    }

    private void setBreakpoints(String methodName) {
        RESOURCES.stream()
                .flatMap(name -> jvm.classesByName(name).stream())
                .flatMap(type -> type.methodsByName(methodName).stream())
                .forEach(method -> enable(requests.createBreakpointRequest(method.location())));
    }

    private void runToReturn(LocatableEvent entry) throws InterruptedException {
        MethodExitRequest exits = requests.createMethodExitRequest();
        exits.addThreadFilter(entry.thread());
        exits.addClassFilter(entry.location().declaringType());
        enable(exits);
        do {
            entry.thread().resume();
        } while (!nextEvent().location().method().equals(entry.location().method()));
        requests.deleteEventRequest(exits);
    }

    private static void enable(EventRequest request) {
        request.setSuspendPolicy(EventRequest.SUSPEND_EVENT_THREAD);
        request.enable();
    }

    private LocatableEvent nextEvent() throws InterruptedException {
        EventSet events = jvm.eventQueue().remove(Eventually.TIMEOUT_MS);
        assertNotNull(events, "no transaction has reached the breakpoint");
        return (LocatableEvent) events.eventIterator().nextEvent();
    }

    @Override
    public void close() {
        try {
            jvm.dispose();
        } catch (VMDisconnectedException e) {
            // The test has killed the server.
        }
    }
}
