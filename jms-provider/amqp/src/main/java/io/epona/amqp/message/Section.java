package io.epona.amqp.message;

import io.epona.gateway.message.InvalidMessageException;
import org.apache.qpid.protonj2.types.UnsignedLong;

/** The sections of an AMQP message (part 3, section 3.2), in their order, which is also that of their codes. */
enum Section {
    HEADER("amqp:header:list"),
    DELIVERY_ANNOTATIONS("amqp:delivery-annotations:map"),
    MESSAGE_ANNOTATIONS("amqp:message-annotations:map"),
    PROPERTIES("amqp:properties:list"),
    APPLICATION_PROPERTIES("amqp:application-properties:map"),
    DATA("amqp:data:binary"),
    SEQUENCE("amqp:amqp-sequence:list"),
    VALUE("amqp:amqp-value:*"),
    FOOTER("amqp:footer:map");

    private static final int FIRST_CODE = 0x70;
    private static final Section[] ALL = values();

    private final String symbol;

    Section(String symbol) {
        this.symbol = symbol;
    }

    /** Reads the descriptor of a section, and checks the type of its value, which is left to read. */
    static Section read(AmqpReader in) throws InvalidMessageException {
        int offset = in.position();
        Object descriptor = in.descriptor();
        for (Section section : ALL) {
            if (descriptor instanceof UnsignedLong code
                    ? code.longValue() == section.code()
                    : section.symbol.equals(descriptor)) {
                if (!section.accepts(in.peek())) {
                    throw new InvalidMessageException("AMQP section has the wrong type: section=" + section.symbol
                            + " code=0x" + Integer.toHexString(in.peek()));
                }
                return section;
            }
        }
        throw new InvalidMessageException("unknown AMQP section: offset=" + offset);
    }

    int code() {
        return FIRST_CODE + ordinal();
    }

    boolean isBody() {
        return this == DATA || this == SEQUENCE || this == VALUE;
    }

    /** @param previous null for the first section */
    void requireAfter(Section previous) throws InvalidMessageException {
        boolean isInOrder = previous == null
                || (isBody() && previous.isBody() ? this == previous && this != VALUE : compareTo(previous) > 0);
        if (!isInOrder) {
            throw new InvalidMessageException(
                    "AMQP sections are out of order: section=" + symbol + " previous=" + previous.symbol);
        }
    }

    private boolean accepts(int code) {
        // Common clients write null for an empty section.
        return code == FormatCode.NULL
                || switch (this) {
                    case HEADER, PROPERTIES, SEQUENCE -> FormatCode.isList(code);
                    case DATA -> FormatCode.isBinary(code);
                    case VALUE -> true;
                    default -> FormatCode.isMap(code);
                };
    }
}
