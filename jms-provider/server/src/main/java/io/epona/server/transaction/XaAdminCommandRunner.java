package io.epona.server.transaction;

import io.epona.protocol.BranchXid;
import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import io.epona.protocol.row.Row;
import io.epona.protocol.wire.BranchVerb;
import io.epona.server.shell.BrokerLoginOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.PartialResults;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import javax.transaction.xa.XAException;
import picocli.CommandLine.Mixin;

/** Runs XA administration requests for the {@code tx} commands, against the broker that their options select. */
final class XaAdminCommandRunner {
    @Mixin
    private BrokerLoginOptions broker;

    private XaAdminClient client() throws CommandFailedException, JMSException, IOException {
        String password = broker.password();
        try {
            return XaAdminClient.of(EponaUri.parse(UriOption.forTool(broker.connectionUrl())), broker.user(), password);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.USAGE, CommandErrorReporter.cause(e), e);
        }
    }

    List<XaBranchRow> list(PartialResults partial) throws CommandFailedException, JMSException, IOException {
        return client().list(partial);
    }

    void decide(BranchVerb verb, String xid) throws CommandFailedException, JMSException, IOException {
        BranchXid parsed;
        try {
            parsed = BranchXid.parse(xid);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.USAGE, CommandErrorReporter.cause(e), e);
        }
        try {
            client().decide(verb, parsed);
        } catch (XAException e) {
            throw new CommandFailedException(
                    CliExitCode.FAILED,
                    "transaction was not completed: xid=" + parsed + " reason=" + e.getMessage(),
                    e);
        }
    }

    private record Result(String xid, String outcome) implements Row {}

    static void print(PrintWriter out, boolean isJson, String xid, String outcome) {
        out.println(isJson ? JsonWriter.of(new Result(xid, outcome)) : outcome + ": xid=" + xid);
        out.flush();
    }
}
