package io.epona.jms.receive;

import io.epona.jms.errors.JmsExceptionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.Enumeration;
import java.util.NoSuchElementException;

/**
 * The browsed messages of a queue or a subscription. Failures are thrown as {@link jakarta.jms.JMSRuntimeException}.
 */
public final class BrowserEnumeration implements Enumeration<Message> {
    private final Source source;
    private Message next;

    /** Fetches the messages. */
    @FunctionalInterface
    public interface Source {
        /** Null after the last message. May block. */
        Message fetch() throws JMSException;
    }

    public BrowserEnumeration(Source source) {
        this.source = source;
    }

    @Override
    public boolean hasMoreElements() {
        if (next == null) {
            try {
                next = source.fetch();
            } catch (JMSException e) {
                throw JmsExceptionFactory.unchecked(e);
            }
        }
        return next != null;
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
