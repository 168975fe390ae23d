package io.epona.jms;

import io.epona.jms.receive.BrowserSnapshot;
import io.epona.jms.receive.InboundDelivery;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.Enumeration;
import java.util.NoSuchElementException;

/** One enumeration of a browser. Failures are thrown as {@link jakarta.jms.JMSRuntimeException}. */
final class BrowserEnumeration implements Enumeration<Message> {
    private final EponaBrowser browser;
    private final JmsSessionState session;
    private final BrowserSnapshot snapshot;
    private Message next;

    BrowserEnumeration(EponaBrowser browser, JmsSessionState session, BrowserSnapshot snapshot) {
        this.browser = browser;
        this.session = session;
        this.snapshot = snapshot;
    }

    @Override
    public boolean hasMoreElements() {
        if (next == null && !browser.isClosed()) {
            next = UncheckedJmsCalls.get(this::fetch);
        }
        return next != null;
    }

    private Message fetch() throws JMSException {
        session.checkOpen();
        InboundDelivery delivery = session.protocolSession().browsing().next(snapshot);
        return delivery == null ? null : session.decodeBrowsed(delivery);
    }

    @Override
    public Message nextElement() {
        if (!hasMoreElements()) {
            throw new NoSuchElementException("no more messages to browse");
        }
        Message message = next;
        next = null;
        return message;
    }
}
