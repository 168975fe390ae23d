package io.epona.amqp.frame;

/** The eight bytes with which each side begins a layer of the protocol. */
public enum ProtocolHeader {
    /** AMQP 1.0 itself. */
    AMQP(0x414D515000010000L),
    /** Its SASL layer. */
    SASL(0x414D515003010000L);

    private final long bytes;

    ProtocolHeader(long bytes) {
        this.bytes = bytes;
    }

    long bytes() {
        return bytes;
    }
}
