package io.epona.perf.appserver.application;

import jakarta.ejb.EJBException;
import jakarta.inject.Inject;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import java.sql.SQLException;

/** Inserts a row for each message in the transaction of its delivery, which therefore commits in two phases. */
public class DatabaseBean implements MessageListener {
    @Inject
    private OrderTable orders;

    @Inject
    private DeliveryTimes times;

    @Override
    public void onMessage(Message order) {
        times.record();
        try {
            orders.insert(order.getLongProperty("id"));
        } catch (JMSException | SQLException e) {
            throw new EJBException(e);
        }
    }
}
