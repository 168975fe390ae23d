package io.epona.gateway.core;

/** A consumer in a transaction's session, which has the deliveries 1 to {@code count}. */
record LoadedConsumer(int number, int count) {}
