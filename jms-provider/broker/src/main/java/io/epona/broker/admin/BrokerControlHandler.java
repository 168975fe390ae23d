package io.epona.broker.admin;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;

/** Handles the requests that act on the whole broker or on its connections. Event loop only. */
public final class BrokerControlHandler {
    private final AccessControl access;
    private final ConnectionRegistry connections;
    private final ClusterLeaderControl leadership;
    private final BrokerEventLoop loop;

    public BrokerControlHandler(
            AccessControl access,
            ConnectionRegistry connections,
            ClusterLeaderControl leadership,
            BrokerEventLoop loop) {
        this.access = access;
        this.connections = connections;
        this.leadership = leadership;
        this.loop = loop;
    }

    public void closeConnection(AdminRequest request, String id) throws RequestRejectedException {
        request.require(Permission.ADMINISTER, PermissionScope.BROKER);
        connections.close(id);
        request.authorizer().audit("disconnected", "connection", id);
        request.done();
    }

    /** Reloads users and permissions. */
    public void reload(AdminRequest request) throws RequestRejectedException {
        request.require(Permission.ADMINISTER, PermissionScope.BROKER);
        access.reload(
                request.authorizer().asReloadOrigin(),
                problem -> loop.schedule(0, () -> {
                    if (problem == null) {
                        request.done();
                    } else {
                        request.reject(new RequestRejectedException(ErrorCode.ILLEGAL_STATE, problem));
                    }
                }));
    }

    /** Begins a change of the cluster's members, or cancels it if the target is empty. */
    public void changeMembers(AdminRequest request, long version, String target) throws RequestRejectedException {
        request.check(() -> {
            request.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER);
            leadership.changeMembers(version, target, request.authorizer()::audit);
            request.done();
        });
    }

    /** Makes the leader of this term step down. A failure affects only this request. */
    public void stepDown(AdminRequest request, long term) throws RequestRejectedException {
        request.check(() -> {
            request.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER);
            boolean isDue = leadership.checkStepDown(term);
            request.done();
            if (isDue) {
                request.authorizer().audit("stepped down", "term", term);
                // The broker stops with its leadership, and a client that knows only this node must get the response
                // before that.
                loop.flush();
                leadership.stepDown();
            }
        });
    }
}
