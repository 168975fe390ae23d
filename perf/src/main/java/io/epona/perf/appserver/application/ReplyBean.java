package io.epona.perf.appserver.application;

import jakarta.annotation.Resource;
import jakarta.ejb.EJBException;
import jakarta.inject.Inject;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.jms.Queue;

/** Replies to each message in the transaction of its delivery. */
public class ReplyBean implements MessageListener {
    @Inject
    private JMSContext context;

    @Resource(lookup = "java:/jms/output")
    private Queue output;

    @Inject
    private DeliveryTimes times;

    @Override
    public void onMessage(Message request) {
        times.record();
        try {
            context.createProducer()
                    .setProperty("id", request.getLongProperty("id"))
                    .send(output, request.getBody(byte[].class));
        } catch (JMSException e) {
            throw new EJBException(e);
        }
    }
}
