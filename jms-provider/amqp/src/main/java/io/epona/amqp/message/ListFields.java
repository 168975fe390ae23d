package io.epona.amqp.message;

import io.epona.gateway.message.InvalidMessageException;
import java.nio.ByteBuffer;

/** Reads the fields of a header or properties section in their order. Those beyond the end of the list are null. */
final class ListFields {
    private final AmqpReader in;
    private int left;

    ListFields(ByteBuffer list) {
        in = new AmqpReader(list);
        left = in.enter();
    }

    /** The next field, as {@link AmqpReader#scalar} reads it. */
    Object next() {
        return left-- > 0 ? in.scalar() : null;
    }

    <T> T next(String name, Class<T> type) throws InvalidMessageException {
        Object value = next();
        if (value != null && !type.isInstance(value)) {
            throw new InvalidMessageException("AMQP field has the wrong type: field=" + name);
        }
        return type.cast(value);
    }

    long nextLong(String name, long absent) throws InvalidMessageException {
        Number value = next(name, Number.class);
        return value == null ? absent : value.longValue();
    }
}
