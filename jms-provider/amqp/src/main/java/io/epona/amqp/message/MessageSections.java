package io.epona.amqp.message;

import io.epona.gateway.message.InvalidMessageException;
import java.nio.ByteBuffer;

/** Where the sections of an AMQP message are in its payload. An absent list or map reads as AMQP's null. */
final class MessageSections {
    private static final ByteBuffer NULL = ByteBuffer.wrap(new byte[] {FormatCode.NULL});

    private final ByteBuffer payload;
    private ByteBuffer header = NULL;
    private ByteBuffer annotations = NULL;
    private ByteBuffer properties = NULL;
    private ByteBuffer applicationProperties = NULL;
    private int propertiesStart;
    private int propertiesEnd;
    private int bodyStart;
    private int bodyEnd;

    /** @throws InvalidMessageException unless the payload is well-formed sections in their order */
    MessageSections(ByteBuffer payload) throws InvalidMessageException {
        this.payload = payload.slice();
        AmqpValueCheck.check(payload);
        AmqpReader in = new AmqpReader(payload);
        Section previous = null;
        while (in.hasRemaining()) {
            Section section = Section.read(in);
            section.requireAfter(previous);
            previous = section;
            switch (section) {
                case HEADER -> header = in.encoded();
                case MESSAGE_ANNOTATIONS -> annotations = in.encoded();
                case PROPERTIES -> properties = in.encoded();
                case APPLICATION_PROPERTIES -> applicationProperties = in.encoded();
                default -> in.skip();
            }
            int end = in.position();
            propertiesStart = section.compareTo(Section.PROPERTIES) < 0 ? end : propertiesStart;
            propertiesEnd = section.compareTo(Section.PROPERTIES) <= 0 ? end : propertiesEnd;
            bodyStart = section.compareTo(Section.DATA) < 0 ? end : bodyStart;
            bodyEnd = section != Section.FOOTER ? end : bodyEnd;
        }
    }

    ListFields header() {
        return new ListFields(header);
    }

    /** The map of message annotations. */
    ByteBuffer annotations() {
        return annotations;
    }

    ListFields properties() {
        return new ListFields(properties);
    }

    /** The list of the properties' fields. */
    ByteBuffer propertyList() {
        return properties;
    }

    /** The sections before the properties. */
    ByteBuffer beforeProperties() {
        return range(0, propertiesStart);
    }

    /** The body and the footer. */
    ByteBuffer fromBody() {
        return range(bodyStart, payload.limit());
    }

    /** The map of application properties. */
    ByteBuffer applicationProperties() {
        return applicationProperties;
    }

    /** The properties with their descriptor; empty if there are none. */
    ByteBuffer propertiesSection() {
        return range(propertiesStart, propertiesEnd);
    }

    /** The sections of the body. */
    ByteBuffer body() {
        return range(bodyStart, bodyEnd);
    }

    /** The sections after the properties, including the footer. */
    ByteBuffer afterProperties() {
        return range(propertiesEnd, payload.limit());
    }

    /** A copy of the message without an application property. */
    MessageSections withoutProperty(String name) throws InvalidMessageException {
        AmqpWriter out = new AmqpWriter();
        out.raw(range(0, propertiesEnd));
        out.section(Section.APPLICATION_PROPERTIES);
        int map = out.begin(FormatCode.MAP32);
        int count = 0;
        AmqpReader in = new AmqpReader(applicationProperties);
        for (int left = in.enter(); left > 0; left -= 2) {
            int start = in.position();
            Object key = in.scalar();
            in.skip();
            if (!name.equals(key)) {
                out.raw(in.since(start));
                count += 2;
            }
        }
        out.end(map, count);
        return new MessageSections(out.finish(fromBody()).join());
    }

    private ByteBuffer range(int start, int end) {
        return payload.slice(start, end - start);
    }
}
