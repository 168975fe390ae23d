package io.epona.journal;

import java.nio.ByteBuffer;

/** A record as a test remembers it. */
record ExpectedRecord(long position, int type, int version, ByteBuffer body) {
    static ExpectedRecord of(JournalRecordView view) {
        byte[] body = new byte[view.length()];
        view.buffer().getBytes(view.offset(), body);
        return new ExpectedRecord(view.position(), view.type(), view.version(), ByteBuffer.wrap(body));
    }
}
