package io.epona.server.console;

import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.BranchVerb;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.transaction.XaAdminClient;
import jakarta.jms.JMSException;
import java.util.Map;
import javax.transaction.xa.XAException;

/** The API handlers that list and resolve XA branches. */
final class XaTransactionApi {
    private static final Map<String, BranchVerb> VERBS = Map.of(
            "commit", BranchVerb.OPERATOR_COMMIT,
            "rollback", BranchVerb.OPERATOR_ROLLBACK,
            "forget", BranchVerb.FORGET);

    HttpHandlerResponse list(HttpHandlerRequest request) throws HttpException, JMSException {
        XaAdminClient desk = request.connection().transactions();
        return HttpHandlerResponse.rows(rows -> {
            desk.list(request.missingShards()::addAll).forEach(rows);
            return Map.of();
        });
    }

    HttpHandlerResponse decide(HttpHandlerRequest request) throws HttpException, JMSException {
        String decision = request.require("decision");
        BranchVerb verb = VERBS.get(decision);
        if (verb == null) {
            throw new HttpException(
                    HttpException.BAD_REQUEST, "decision must be commit, rollback or forget: decision=" + decision);
        }
        String xid = request.require("xid");
        try {
            request.connection().transactions().decide(verb, BranchXid.parse(xid));
        } catch (IllegalArgumentException e) {
            throw new HttpException(HttpException.BAD_REQUEST, e.getMessage());
        } catch (XAException e) {
            throw new HttpException(
                    HttpException.CONFLICT, "transaction was not completed: xid=" + xid + " reason=" + e.getMessage());
        }
        return HttpHandlerResponse.json(Map.of("xid", xid));
    }
}
