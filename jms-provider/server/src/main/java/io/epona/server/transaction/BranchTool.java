package io.epona.server.transaction;

import io.epona.jms.branch.ListedBranch;
import io.epona.protocol.BranchXid;
import io.epona.protocol.EponaUri;
import io.epona.protocol.wire.BranchVerb;
import io.epona.server.shell.BrokerAddress;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.ErrorLine;
import io.epona.server.shell.ExitCode;
import io.epona.server.text.Json;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;
import picocli.CommandLine.Mixin;

/** Runs XA administration requests for the {@code tx} commands, against the broker that their options select. */
final class BranchTool {
    @Mixin
    private BrokerAddress broker;

    private BranchDesk desk() throws CommandException, JMSException, IOException {
        String password = broker.password();
        try {
            return BranchDesk.of(EponaUri.parse(broker.url()), broker.user(), password);
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.USAGE, ErrorLine.cause(e), e);
        }
    }

    List<ListedBranch> list() throws CommandException, JMSException, IOException {
        return desk().list();
    }

    void decide(BranchVerb verb, String xid) throws CommandException, JMSException, IOException {
        BranchXid parsed;
        try {
            parsed = BranchXid.parse(xid);
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.USAGE, ErrorLine.cause(e), e);
        }
        try {
            desk().decide(verb, parsed);
        } catch (XAException e) {
            throw new CommandException(
                    ExitCode.FAILED, "transaction was not completed: xid=" + parsed + " reason=" + e.getMessage(), e);
        }
    }

    static void print(PrintWriter out, boolean isJson, String xid, String outcome) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("xid", xid);
        fields.put("outcome", outcome);
        out.println(isJson ? Json.of(fields) : outcome + ": xid=" + xid);
        out.flush();
    }
}
