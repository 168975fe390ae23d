package io.epona.broker.admin;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.destination.Destinations;
import io.epona.broker.report.Report;
import io.epona.broker.report.Sheet;
import io.epona.broker.users.Right;
import io.epona.broker.users.Scope;
import io.epona.protocol.ErrorCode;
import java.util.List;

/** Reports whether a queue exists, to a user who may browse it. Opening a browser would create the queue. */
final class BrowsableQueueReport implements Report {
    private final Destinations destinations;

    BrowsableQueueReport(Destinations destinations) {
        this.destinations = destinations;
    }

    @Override
    public List<String> columns() {
        return List.of("destination");
    }

    @Override
    public boolean checksPermission() {
        return true;
    }

    @Override
    public void fill(Sheet sheet, String name, long after) throws RefusedException {
        Scope queue = Scope.queue(name);
        sheet.viewer().require(Right.BROWSE, queue);
        if (destinations.findQueue(name) == null) {
            throw new RefusedException(ErrorCode.NO_SUCH_DESTINATION, "no such queue: name=" + name);
        }
        sheet.add(queue.toString());
    }
}
