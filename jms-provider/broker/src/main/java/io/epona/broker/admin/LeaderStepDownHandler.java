package io.epona.broker.admin;

import io.epona.broker.inbound.ClientRequestHandler;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.ResponseSender;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.StepDownDecoder;
import org.agrona.DirectBuffer;

/** Handles an administrator's request that the leader step down. Event loop only. */
public final class LeaderStepDownHandler implements ClientRequestHandler {
    private final ClusterLeaderControl leadership;
    private final BrokerEventLoop loop;
    private final ResponseSender answers;

    public LeaderStepDownHandler(ClusterLeaderControl leadership, BrokerEventLoop loop, ResponseSender answers) {
        this.leadership = leadership;
        this.loop = loop;
        this.answers = answers;
    }

    @Override
    public boolean handle(BrokerConnection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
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

    private void stepDown(BrokerConnection connection, long request, long term) throws RequestRejectedException {
        connection.permissions().require(Permission.ADMINISTER, PermissionScope.BROKER);
        boolean isDue = leadership.checkStepDown(term);
        answers.done(connection, request);
        if (isDue) {
            connection.permissions().audit("stepped down", "term", term);
            // The broker stops with its leadership, and a client that knows only this node must get the response before
            // that.
            loop.flush();
            leadership.stepDown();
        }
    }
}
