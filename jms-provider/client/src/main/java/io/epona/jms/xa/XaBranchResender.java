package io.epona.jms.xa;

import io.epona.jms.send.ResendBufferArena;
import io.epona.jms.send.SendFlowControlWindow;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.OutgoingFrame;
import java.util.ArrayDeque;

/** Resends a session's unprepared XA work, in order, on a new link. Guarded by the session lock. */
final class XaBranchResender {
    private final int sessionNumber;
    private final FrameWriter writer;
    private final SendFlowControlWindow sends;
    private final ArrayDeque<Step> steps = new ArrayDeque<>();

    XaBranchResender(int sessionNumber, FrameWriter writer, SendFlowControlWindow sends) {
        this.sessionNumber = sessionNumber;
        this.writer = writer;
        this.sends = sends;
    }

    /** Either a frame or a message to resend; the other is null. */
    private record Step(OutgoingFrame frame, ResendBufferArena.MessageCopy message, int sequence) {}

    void clear() {
        steps.clear();
    }

    void add(SessionXaBranchPart part) {
        if (part.mayHaveCompletedAtLostSite() || sends.mayBeForgotten(part.completionAgeMs())) {
            // The broker may have committed this work and forgotten it, so a replay could commit it twice. Resend only
            // the end, which changes nothing but gets a response.
            addEnd(part);
            return;
        }
        steps.add(new Step(XaRequestEncoder.start(sessionNumber, part), null, 0));
        for (int i = 0; i < part.sends().size(); i++) {
            steps.add(new Step(null, part.sends().get(i), i + 1));
        }
        if (part.hasEnded()) {
            addEnd(part);
        }
    }

    /** Appends a send that was made during the replay. */
    void addLastSend(SessionXaBranchPart part) {
        steps.add(new Step(null, part.sends().get(part.sends().size() - 1), part.sendCount()));
    }

    /** Appends the end of a part, which may have happened during the replay. */
    void addEnd(SessionXaBranchPart part) {
        steps.add(new Step(XaRequestEncoder.end(sessionNumber, part), null, 0));
    }

    /** Continues as far as the credit allows; returns whether the replay is complete. */
    boolean proceed() {
        for (Step next = steps.peek(); next != null; next = steps.peek()) {
            if (next.message() != null && !sends.hasCredit()) {
                return false;
            }
            steps.poll();
            if (next.message() == null) {
                writer.write(next.frame());
            } else {
                sends.writeTransacted(next.message().bytes(), next.sequence());
            }
        }
        return true;
    }
}
