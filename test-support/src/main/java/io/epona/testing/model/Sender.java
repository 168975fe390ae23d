package io.epona.testing.model;

/** A client, and which of its successive connections. */
record Sender(int client, long connection) {}
