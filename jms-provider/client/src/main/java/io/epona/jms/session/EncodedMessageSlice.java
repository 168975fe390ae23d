package io.epona.jms.session;

/** An encoded message in a slice of an array; valid only during the call that it is passed to. */
public record EncodedMessageSlice(byte[] array, int offset, int length) {}
