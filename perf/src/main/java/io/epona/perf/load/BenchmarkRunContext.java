package io.epona.perf.load;

import io.epona.perf.workload.BenchmarkWorkload;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;

/**
 * The immutable context shared by all threads of a run.
 *
 * @param workload the workload
 * @param run distinguishes this run's messages from those of other runs
 * @param prefix prefix of the destination names; only letters, digits and underscores, which every provider allows
 */
record BenchmarkRunContext(BenchmarkWorkload workload, int run, String prefix) {
    /** Creates a session. The mode is ignored for XA. */
    Session session(Connection connection, int mode) throws JMSException {
        return workload.isXa() ? ((XAConnection) connection).createXASession() : connection.createSession(mode);
    }

    Destination destination(Session session, int place) throws JMSException {
        String name = prefix + "_" + place;
        return workload.destinations().isTopic() ? session.createTopic(name) : session.createQueue(name);
    }

    Destination[] destinations(Session session) throws JMSException {
        Destination[] destinations = new Destination[workload.destinations().count()];
        for (int place = 0; place < destinations.length; place++) {
            destinations[place] = destination(session, place);
        }
        return destinations;
    }
}
