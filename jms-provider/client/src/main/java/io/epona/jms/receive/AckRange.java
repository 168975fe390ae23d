package io.epona.jms.receive;

/** An inclusive range of one consumer's delivery ids. */
public record AckRange(ClientConsumer consumer, long from, long to) {}
