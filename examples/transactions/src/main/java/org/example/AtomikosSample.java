package org.example;

import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jms.AtomikosConnectionFactoryBean;
import io.epona.jms.EponaXAConnectionFactory;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import jakarta.transaction.RollbackException;

/**
 * Moves messages from a queue of one broker to a queue of another. Arguments: their URIs, and a directory for the log.
 */
public final class AtomikosSample {
    public static void main(String[] arguments) throws Exception {
        System.setProperty("com.atomikos.icatch.log_base_dir", arguments[2]);
        // A stable name for this process, unique among the processes that use these brokers.
        System.setProperty("com.atomikos.icatch.tm_unique_name", "bridge-1");
        AtomikosConnectionFactoryBean from = factory("from", arguments[0]);
        AtomikosConnectionFactoryBean to = factory("to", arguments[1]);
        UserTransactionManager manager = new UserTransactionManager();
        manager.init();
        while (true) {
            manager.begin();
            move(from, to);
            try {
                manager.commit();
            } catch (RollbackException e) {
                System.err.println("rolled back, the message will be redelivered: " + e);
            }
        }
    }

    /** Enlists the sessions of its connections, and takes part in recovery. */
    private static AtomikosConnectionFactoryBean factory(String name, String uri) throws JMSException {
        AtomikosConnectionFactoryBean factory = new AtomikosConnectionFactoryBean();
        factory.setUniqueResourceName(name);
        // XAResource.start and end then do not wait for the broker.
        String pipelined = uri + (uri.contains("?") ? "&" : "?") + "earlyBranchStarts=1&earlyBranchEnds=1";
        factory.setXaConnectionFactory(new EponaXAConnectionFactory(pipelined));
        factory.init();
        return factory;
    }

    private static void move(AtomikosConnectionFactoryBean from, AtomikosConnectionFactoryBean to) throws JMSException {
        try (Connection source = from.createConnection();
                Connection target = to.createConnection();
                Session input = source.createSession(true, Session.SESSION_TRANSACTED);
                Session output = target.createSession(true, Session.SESSION_TRANSACTED)) {
            source.start();
            Message message = input.createConsumer(input.createQueue("orders")).receive(1_000);
            if (message != null) {
                output.createProducer(output.createQueue("orders")).send(message);
            }
        }
    }
}
