package io.epona.sample;

import jakarta.annotation.Resource;
import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.EJBException;
import jakarta.ejb.MessageDriven;
import jakarta.inject.Inject;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import javax.sql.DataSource;

/** Writes each order into a database and answers it: all of it happens once, or none of it. */
@MessageDriven(activationConfig = {@ActivationConfigProperty(propertyName = "destination", propertyValue = "orders")})
public class OrderBean implements MessageListener {
    @Resource
    private DataSource database;

    @Inject
    private JMSContext context;

    @Override
    public void onMessage(Message order) {
        try (Connection connection = database.getConnection();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO orders (id) VALUES (?)")) {
            String id = order.getBody(String.class);
            insert.setString(1, id);
            insert.executeUpdate();
            context.createProducer().send(context.createQueue("answers"), id);
        } catch (SQLException | JMSException e) {
            throw new EJBException(e);
        }
    }
}
