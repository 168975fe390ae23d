package io.epona.jms.facade;

import jakarta.jms.JMSConsumer;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;

/** A consumer of the simplified API. */
final class EponaContextConsumer implements JMSConsumer {
    private final EponaConsumer consumer;

    EponaContextConsumer(EponaConsumer consumer) {
        this.consumer = consumer;
    }

    @Override
    public String getMessageSelector() {
        return UncheckedJmsCalls.get(consumer::getMessageSelector);
    }

    @Override
    public MessageListener getMessageListener() {
        return UncheckedJmsCalls.get(consumer::getMessageListener);
    }

    @Override
    public void setMessageListener(MessageListener listener) {
        UncheckedJmsCalls.run(() -> consumer.setMessageListener(listener));
    }

    @Override
    public Message receive() {
        return UncheckedJmsCalls.get(consumer::receive);
    }

    @Override
    public Message receive(long timeoutMs) {
        return UncheckedJmsCalls.get(() -> consumer.receive(timeoutMs));
    }

    @Override
    public Message receiveNoWait() {
        return UncheckedJmsCalls.get(consumer::receiveNoWait);
    }

    @Override
    public void close() {
        consumer.close();
    }

    @Override
    public <T> T receiveBody(Class<T> type) {
        return receiveBody(type, 0);
    }

    @Override
    public <T> T receiveBody(Class<T> type, long timeoutMs) {
        return UncheckedJmsCalls.get(() -> consumer.receiveBody(type, timeoutMs));
    }

    @Override
    public <T> T receiveBodyNoWait(Class<T> type) {
        return UncheckedJmsCalls.get(() -> consumer.receiveBodyNoWait(type));
    }
}
