package io.epona.broker.admin;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.inbound.RequestHandler;
import io.epona.broker.session.Answers;
import io.epona.broker.session.Connection;
import io.epona.broker.users.Right;
import io.epona.broker.users.Scope;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.StepDownDecoder;
import org.agrona.DirectBuffer;

/** Handles an administrator's request that the leader step down. Event loop only. */
public final class ClusterRequests implements RequestHandler {
    private final Leadership leadership;
    private final BrokerLoop loop;
    private final Answers answers;

    public ClusterRequests(Leadership leadership, BrokerLoop loop, Answers answers) {
        this.leadership = leadership;
        this.loop = loop;
        this.answers = answers;
    }

    @Override
    public boolean handle(Connection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
        if (header.templateId() != StepDownDecoder.TEMPLATE_ID) {
            return false;
        }
        StepDownDecoder frame = new StepDownDecoder().wrapAndApplyHeader(buffer, offset, header);
        long request = frame.request();
        long term = frame.term();
        // It writes nothing to the journal, so a failure affects only this request.
        answers.readOnly(connection, request, () -> stepDown(connection, request, term));
        return true;
    }

    private void stepDown(Connection connection, long request, long term) throws RefusedException {
        connection.permissions().require(Right.ADMINISTER, Scope.BROKER);
        boolean isDue = leadership.checkStepDown(term);
        answers.done(connection, request);
        if (isDue) {
            connection.permissions().note("stepped down", "term", term);
            // The broker stops with its leadership, and a client that knows only this node must get the response before
            // that.
            loop.flush();
            leadership.stepDown();
        }
    }
}
