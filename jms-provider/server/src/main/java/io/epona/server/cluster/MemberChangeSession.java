package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.cluster.ClusterSettings;
import io.epona.protocol.report.MembershipRow;
import io.epona.server.shell.AdminCommandOptions;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.text.JsonWriter;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Requests a change of the members, and follows it across failovers. The leader carries it out, also if this process
 * ends.
 */
final class MemberChangeSession implements AutoCloseable {
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final AdminCommandOptions options;
    private final boolean isNoWait;
    private final long timeoutMs;
    private final ClusterChoice choice;
    private final LeaderConnection leader;
    private final long startNs = System.nanoTime();
    private String printed = "";

    /** @param named see {@link ClusterChoice#open} */
    MemberChangeSession(AdminCommandOptions options, MemberChangeOptions waiting, List<String> named)
            throws CommandFailedException, JMSException, IOException {
        this.options = options;
        isNoWait = waiting.isNoWait();
        timeoutMs = waiting.timeoutMs();
        choice = waiting.choice();
        options.expectLeaderChange();
        leader = choice.open(options, waiting.site(), named);
    }

    /** Splits a list of members, and writes each as the leader does. */
    static List<String> addresses(String members) throws CommandFailedException {
        try {
            return ClusterSettings.members(members).stream()
                    .map(member -> member.host() + ":" + member.port())
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.USAGE, e.getMessage(), e);
        }
    }

    static String describe(MembershipRow state) {
        if (!state.isChanging()) {
            return "members are " + state.members();
        }
        return "members are changing to " + state.target()
                + (state.waitReason().isEmpty() ? "" : "; " + state.waitReason());
    }

    MembershipRow read() throws CommandFailedException, JMSException, IOException {
        MembershipRow state = leader.membership()
                .orElseThrow(
                        () -> new CommandFailedException(CliExitCode.FAILED, "broker is not part of a cluster", null));
        choice.requireChosen(addresses(state.members()));
        return state;
    }

    /**
     * Begins the change, unless it has begun, and waits for its end.
     *
     * @param base from which the target was derived
     * @param isJoining whether the command must still wait for a member of the target
     */
    void change(MembershipRow base, List<String> addresses, Predicate<ClusterView.Member> isJoining)
            throws CommandFailedException, JMSException, IOException {
        String target = String.join(",", addresses);
        MembershipRow state = base;
        while (!state.target().equals(target) && state.version() == base.version()) {
            leader.changeMembers(base.version(), target);
            state = pause("");
        }
        while (state.target().equals(target)) {
            Optional<String> progress = state.isChanging() ? Optional.of(describe(state)) : joining(isJoining);
            if (isNoWait || progress.isEmpty()) {
                print(state);
                return;
            }
            state = pause(progress.get());
        }
        throw new CommandFailedException(
                CliExitCode.FAILED,
                "change was cancelled, or another came first: members=" + state.members() + " target=" + state.target(),
                null);
    }

    private Optional<String> joining(Predicate<ClusterView.Member> isJoining)
            throws CommandFailedException, JMSException, IOException {
        return choice.requireChosen(leader.view()).members().stream()
                .filter(isJoining)
                .findFirst()
                .map(member -> "node " + member.node() + " is " + member.role().label());
    }

    /** Cancels the change of the members that is under way, if any, and prints the members. */
    void cancel() throws CommandFailedException, JMSException, IOException {
        MembershipRow state = read();
        String cancelled = state.target();
        while (state.isChanging() && (!isNoWait || state.target().equals(cancelled))) {
            leader.changeMembers(state.version(), "");
            state = pause("");
        }
        print(state);
    }

    private MembershipRow pause(String progress) throws CommandFailedException, JMSException, IOException {
        if (!progress.isEmpty() && !progress.equals(printed)) {
            printed = progress;
            options.err().println(progress);
            options.err().flush();
        }
        if (TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs) >= timeoutMs) {
            throw new CommandFailedException(
                    CliExitCode.INCOMPLETE,
                    "change is not complete yet; repeat the command to wait again: waitedMs=" + timeoutMs,
                    null);
        }
        LockSupport.parkNanos(POLL_INTERVAL_NS);
        return read();
    }

    private void print(MembershipRow state) {
        try (PrintWriter out = options.output()) {
            out.println(options.isJson() ? JsonWriter.of(state) : describe(state));
        }
    }

    @Override
    public void close() throws JMSException {
        leader.close();
    }
}
