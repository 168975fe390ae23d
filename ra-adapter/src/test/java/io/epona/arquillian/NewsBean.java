package io.epona.arquillian;

import jakarta.annotation.Resource;
import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.EJBException;
import jakarta.ejb.MessageDriven;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Session;

/** A durable subscriber that sends each message back through the classic API. */
@MessageDriven(
        activationConfig = {
            @ActivationConfigProperty(propertyName = "destination", propertyValue = "news"),
            @ActivationConfigProperty(propertyName = "destinationType", propertyValue = "jakarta.jms.Topic"),
            @ActivationConfigProperty(propertyName = "subscriptionDurability", propertyValue = "Durable"),
            @ActivationConfigProperty(propertyName = "subscriptionName", propertyValue = "echo")
        })
public class NewsBean implements MessageListener {
    @Resource
    private ConnectionFactory factory;

    @Override
    public void onMessage(Message news) {
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession()) {
            session.createProducer(news.getJMSReplyTo()).send(news);
        } catch (JMSException e) {
            throw new EJBException(e);
        }
    }
}
