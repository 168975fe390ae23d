package io.epona.broker.transaction;

/** An inclusive range of one consumer's delivery ids. */
public record DeliveryIdRange(int consumer, long from, long to) {}
