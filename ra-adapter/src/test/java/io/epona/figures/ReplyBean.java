package io.epona.figures;

import jakarta.inject.Inject;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;

/** Forwards each message in the delivery's transaction. The deployment descriptor names the source. */
public class ReplyBean implements MessageListener {
    @Inject
    private JMSContext context;

    @Override
    public void onMessage(Message question) {
        context.createProducer().send(context.createQueue("answers"), question);
    }
}
