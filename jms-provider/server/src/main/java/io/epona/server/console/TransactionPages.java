package io.epona.server.console;

import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.BranchVerb;
import io.epona.server.http.Answer;
import io.epona.server.http.HttpException;
import io.epona.server.http.Request;
import io.epona.server.transaction.BranchDesk;
import jakarta.jms.JMSException;
import java.util.Map;
import javax.transaction.xa.XAException;

/** The API handlers that list and resolve XA branches. */
final class TransactionPages {
    private static final Map<String, BranchVerb> VERBS = Map.of(
            "commit", BranchVerb.OPERATOR_COMMIT,
            "rollback", BranchVerb.OPERATOR_ROLLBACK,
            "forget", BranchVerb.FORGET);

    Answer list(Request request) throws HttpException, JMSException {
        BranchDesk desk = request.login().transactions();
        return Answer.rows(rows -> {
            desk.list().forEach(branch -> rows.accept(BranchDesk.fields(branch)));
            return Map.of();
        });
    }

    Answer decide(Request request) throws HttpException, JMSException {
        String decision = request.require("decision");
        BranchVerb verb = VERBS.get(decision);
        if (verb == null) {
            throw new HttpException(
                    HttpException.BAD_REQUEST, "decision must be commit, rollback or forget: decision=" + decision);
        }
        String xid = request.require("xid");
        try {
            request.login().transactions().decide(verb, BranchXid.parse(xid));
        } catch (IllegalArgumentException e) {
            throw new HttpException(HttpException.BAD_REQUEST, e.getMessage());
        } catch (XAException e) {
            throw new HttpException(
                    HttpException.CONFLICT, "transaction was not completed: xid=" + xid + " reason=" + e.getMessage());
        }
        return Answer.json(Map.of("xid", xid));
    }
}
