package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.Limits;
import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.Paused;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.BranchXid;
import io.epona.protocol.EponaUri;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.CompleteBranchDecoder;
import io.epona.protocol.wire.ListBranchesDecoder;
import io.epona.server.cli.CliResult;
import io.epona.server.transaction.XaAdminClient;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker forwards to a queue on shard 1, and loses its link to that shard when it asks it to commit. */
@Extended
class ShardCommitOrderTest extends ShardedJmsTest {
    private static final Queue INPUT = new EponaQueue("input");
    private static final Queue REMOTE_INPUT = new EponaQueue("remoteInput");
    private static final Queue OUTPUT = new EponaQueue("output");
    private static final Queue LOCAL = new EponaQueue("local");
    private static final int BODY_OFFSET = Protocol.LENGTH_PREFIX + Protocol.HEADER_LENGTH;
    private static final int VERB_OFFSET = BODY_OFFSET + CompleteBranchDecoder.verbEncodingOffset();

    private FrameProxy proxy;

    /** The ways to send later. Each uses its name as the group. */
    private enum Follower {
        SEND,
        LOCAL_COMMIT,
        NEXT_WORKER,
        ONE_PHASE,
        TWO_PHASES
    }

    @BeforeEach
    void placeOutput() throws Exception {
        place("queue://output", 1);
        proxy = new FrameProxy(port(1));
        AtomicBoolean isCut = new AtomicBoolean();
        proxy.rule((_, template, frame) -> {
            if (isRequest(BranchVerb.COMMIT, template, frame)) {
                isCut.set(true);
            }
            return isCut.get() ? 0 : frame.limit();
        });
    }

    @AfterEach
    void closeProxy() throws Exception {
        proxy.close();
    }

    @Override
    Limits limits(int shard) {
        return new Limits(1 << 20, 1 << 20, 10_000, 1_000);
    }

    @ParameterizedTest
    @CsvSource({
        "0, false, false, false",
        "0, true, false, true",
        "2, false, false, true",
        "2, true, true, false",
        "0, false, true, true"
    })
    void shouldKeepLaterSendsOfAKeyBehindAHalfCommittedTransaction(
            int source, boolean isXa, boolean isRestarted, boolean isSpilled) throws Exception {
        placeInput(source);
        XAConnection worker = connect(proxy.uri() + "?prefetchMessages=0&earlyShardCommits=1");
        Session session = isXa ? begin(worker, "first") : worker.createSession(Session.SESSION_TRANSACTED);
        takeInput(session, "first");
        send(session, LOCAL, null, "makes shard 0 the coordinator");
        send(session, OUTPUT, "padding", "x".repeat(isSpilled ? 20_000 : 1));
        for (Follower follower : Follower.values()) {
            send(session, OUTPUT, follower.name(), "first");
        }
        if (isXa) {
            commit((XASession) session, "first", true);
        } else {
            session.commit();
        }
        if (isRestarted) {
            stop(1);
            restart(1);
        }

        XAConnection healthy = connect(uri(0));
        List<BackgroundCall> calls = Stream.of(Follower.values())
                .map(follower -> new BackgroundCall(() -> follow(follower, healthy)))
                .toList();
        await(
                () -> waitingOnOutputShard()
                                + calls.stream().filter(BackgroundCall::isDone).count()
                        >= calls.size(),
                "followers have reached the shard");
        send(healthy.createSession(), OUTPUT, "unrelated", "passes");
        MessageConsumer output = healthy.createSession().createConsumer(OUTPUT);
        assertEquals(List.of("passes"), receive(output, 1));
        proxy.rule(FrameProxy.ALL);
        for (BackgroundCall call : calls) {
            call.join();
        }

        Map<String, List<String>> byGroup = new HashMap<>();
        for (int i = 0; i < 1 + 2 * calls.size(); i++) {
            Message message = output.receive(TIMEOUT_MS);
            byGroup.computeIfAbsent(message.getStringProperty("JMSXGroupID"), _ -> new ArrayList<>())
                    .add(message.getBody(String.class));
        }
        for (Follower follower : Follower.values()) {
            assertEquals(List.of("first", "second"), byGroup.get(follower.name()), follower.name());
        }
    }

    @Test
    void shouldNotHoldKeysWhileAThirdShardWaitsForItsDestination() throws Exception {
        placeInput(2);
        admin.pauseQueue("input", Paused.SENDERS, "");
        Session session = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        for (Queue queue : List.of(LOCAL, OUTPUT, INPUT)) {
            send(session, queue, "g", "waits");
        }
        BackgroundCall commit = new BackgroundCall(session::commit);
        await(() -> admin.shards().status().shards().get(1).inDoubt() == 1, "shard 1 is prepared");

        Session other = connect(uri(0)).createSession();
        send(other, OUTPUT, "g", "passes");
        admin.resumeQueue("input");

        commit.join();
        assertEquals(List.of("passes", "waits"), receive(other.createConsumer(OUTPUT), 2));
    }

    @Test
    void shouldReleaseAGroupOnlyAfterATransactionManagersCommitHasReachedTheOtherShards() throws Exception {
        placeInput(0);
        XASession session = begin(connect(proxy.uri() + "?prefetchMessages=0&resumeTimeoutMs=200"), "first");
        takeInput(session, "first");
        send(session, OUTPUT, "g", "first");

        XAException failure = assertThrows(XAException.class, () -> commit(session, "first", false));

        assertEquals(XAException.XAER_RMFAIL, failure.errorCode);
        XASession next = connect(uri(0)).createXASession();
        MessageConsumer input = next.createConsumer(INPUT);
        assertNull(input.receiveNoWait());
        next.getXAResource().commit(xid("first"), false);
        assertEquals(List.of("second"), receive(input, 1));
        assertEquals(List.of("first"), receive(next.createConsumer(OUTPUT), 1));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void shouldReleaseNoGroupBeforeABranchWithSeveralSourcesHasPublishedEverywhere(
            boolean sendsToBoth, boolean isRecovered) throws Exception {
        XAResource resource = prepareWithTwoSources(sendsToBoth, "first");
        try (EponaRuntime process = new EponaRuntime()) {
            XAResource committer = isRecovered ? recoveryIn(process, proxy.uri() + "?resumeTimeoutMs=200") : resource;

            XAException failure = assertThrows(XAException.class, () -> committer.commit(xid("first"), false));

            assertEquals(XAException.XAER_RMFAIL, failure.errorCode);
        }
        XASession next = connect(uri(0)).createXASession();
        MessageConsumer input = next.createConsumer(INPUT);
        assertNull(input.receiveNoWait());
        next.getXAResource().commit(xid("first"), false);
        assertEquals(List.of("second"), receive(input, 1));
        assertEquals(List.of("first"), receive(next.createConsumer(OUTPUT), 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20_000})
    void shouldPublishOnceAndKeepItsGroupsIfAShardRestartsBetweenTheTwoStepsOfACommit(int length) throws Exception {
        XAResource resource = prepareWithTwoSources(true, "x".repeat(length));
        AtomicInteger commits = new AtomicInteger();
        proxy.rule((_, template, frame) ->
                commits.addAndGet(isRequest(BranchVerb.COMMIT, template, frame) ? 1 : 0) > 1 ? 0 : frame.limit());
        assertThrows(XAException.class, () -> resource.commit(xid("first"), false));

        stop(1);
        restart(1);

        XASession next = connect(uri(0)).createXASession();
        MessageConsumer remote = next.createConsumer(REMOTE_INPUT);
        assertEquals(1, admin.queue("output").messages());
        assertEquals(List.of("second"), receive(next.createConsumer(INPUT), 1));
        assertNull(remote.receiveNoWait());
        next.getXAResource().commit(xid("first"), false);
        assertEquals(List.of("second"), receive(remote, 1));
        assertEquals(List.of("x".repeat(length)), receive(next.createConsumer(OUTPUT), 1));
        await(() -> admin.queue("output").messages() == 0, "no second copy");
    }

    @Test
    void shouldFinishInsteadOfRollingBackABranchWhoseSendsArePublished() throws Exception {
        prepareWithTwoSources(true, "first");
        publishOnlySends();
        for (int shard = 0; shard < 2; shard++) {
            stop(shard);
            restart(shard);
        }

        assertRollbackFinishesTheCommit();
    }

    private void assertRollbackFinishesTheCommit() throws Exception {
        XAException rejection = assertThrows(XAException.class, () -> rollBackAsOperator(uri(0)));
        assertEquals(XAException.XAER_PROTO, rejection.errorCode);
        try (EponaRuntime process = new EponaRuntime()) {
            XAResource recovery = recoveryIn(process, uri(0));
            XAException result = assertThrows(XAException.class, () -> recovery.rollback(xid("first")));
            assertEquals(XAException.XA_HEURCOM, result.errorCode);
        }

        Session next = connect(uri(0)).createSession();
        assertEquals(List.of("second"), receive(next.createConsumer(INPUT), 1));
        assertEquals(List.of("second"), receive(next.createConsumer(REMOTE_INPUT), 1));
        assertEquals(1, admin.queue("output").messages());
        assertEquals(1, admin.queue("local").messages());
    }

    @Test
    void shouldStillNotRollBackAPublishedBranchAfterAnExportAndImport() throws Exception {
        prepareWithTwoSources(true, "first");
        publishOnlySends();

        for (int shard = 0; shard < 2; shard++) {
            String export = exportAndImport(shard);
            assertTrue(export.startsWith("{\"epona\":\"messages\",\"version\":5}"), export);
            assertTrue(export.contains("\"committing\":true"), export);
        }

        assertRollbackFinishesTheCommit();
    }

    /** Restarts a shard from the import of its export, and returns that. */
    private String exportAndImport(int shard) throws Exception {
        stop(shard);
        CliResult export = CliResult.run(
                "", "journal", "export", directory.resolve("shard" + shard).toString());
        String text = String.join("\n", export.out());
        CliResult imported = CliResult.run(
                text, "journal", "import", directory.resolve("imported" + shard).toString());
        assertEquals(0, imported.exitCode(), imported::toString);
        start(shard, "imported" + shard);
        await(() -> admin.shards().isReachable(shard), "administrator has reached the shard");
        return text;
    }

    @Test
    void shouldReportAMixedOutcomeIfOneShardAloneRollsBackAfterItHasPublished() throws Exception {
        prepareWithTwoSources(true, "first");
        publishOnlySends();

        // A client in this process would know the branch's other shard from the worker.
        try (EponaRuntime process = new EponaRuntime()) {
            XAResource recovery = recoveryIn(process, uri(1) + "?shardRouting=0");
            XAException result = assertThrows(XAException.class, () -> recovery.rollback(xid("first")));
            assertEquals(XAException.XA_HEURMIX, result.errorCode);
        }
        assertEquals(List.of("first"), receive(connect(uri(0)).createSession().createConsumer(REMOTE_INPUT), 1));
    }

    /** Leaves the branch prepared on both shards: the response of shard 1 to the first step is lost. */
    private void publishOnlySends() throws Exception {
        try (FrameProxy second = new FrameProxy(port(1));
                EponaRuntime process = new EponaRuntime()) {
            AtomicInteger commits = new AtomicInteger();
            FrameProxy.Rule rule = (isToBroker, template, frame) ->
                    commits.addAndGet(isRequest(BranchVerb.COMMIT, template, frame) ? 1 : 0) > 0 && !isToBroker
                            ? 0
                            : frame.limit();
            second.rule(rule);
            XAResource recovery = recoveryIn(process, second.uri() + "?resumeTimeoutMs=200");
            assertThrows(XAException.class, () -> recovery.commit(xid("first"), false));
        }
        await(() -> admin.queue("output").messages() == 1, "sends are published");
    }

    private void rollBackAsOperator(String uri) throws Exception {
        XaAdminClient.of(EponaUri.parse(uri), Login.OPERATOR.user(), Login.PASSWORD)
                .decide(BranchVerb.OPERATOR_ROLLBACK, BranchXid.of(xid("first")));
    }

    /** Prepares a branch that has received from both shards, and sent to shard 1. */
    private XAResource prepareWithTwoSources(boolean sendsToBoth, String text) throws Exception {
        placeInput(0);
        place("queue://remoteInput", 1);
        Session producer = connect(uri(0)).createSession();
        send(producer, REMOTE_INPUT, "account", "first");
        send(producer, REMOTE_INPUT, "account", "second");
        XASession session = begin(connect(proxy.uri() + "?prefetchMessages=0&resumeTimeoutMs=200"), "first");
        takeInput(session, "first");
        assertEquals(List.of("first"), receive(session.createConsumer(REMOTE_INPUT), 1));
        send(session, OUTPUT, "g", text);
        if (sendsToBoth) {
            send(session, LOCAL, "g", text);
        }
        session.getXAResource().end(xid("first"), XAResource.TMSUCCESS);
        session.getXAResource().prepare(xid("first"));
        return session.getXAResource();
    }

    @Test
    void shouldHoldTheKeysOfAWaitingCommitWhoseClientDoesNotRepeatThePrepare() throws Exception {
        placeInput(2);
        Session first = connect(proxy.uri() + "?earlyShardCommits=1").createSession(Session.SESSION_TRANSACTED);
        send(first, LOCAL, null, "makes shard 0 the coordinator");
        send(first, OUTPUT, "a", "first");
        first.commit();
        try (FrameProxy filter = new FrameProxy(port(1))) {
            AtomicBoolean isPrepared = new AtomicBoolean();
            filter.rule((_, template, frame) -> {
                if (isRequest(BranchVerb.PREPARE, template, frame) && isPrepared.getAndSet(true)) {
                    // Without its shards, the repetition has no effect.
                    frame.putInt(BODY_OFFSET + CompleteBranchDecoder.shardsEncodingOffset(), 0);
                }
                return frame.limit();
            });
            try (XAConnection connection = connect(filter.uri())) {
                Session second = connection.createSession(Session.SESSION_TRANSACTED);
                for (Queue queue : List.of(LOCAL, INPUT, OUTPUT)) {
                    send(second, queue, "b", "second");
                }
                send(second, OUTPUT, "a", "second");
                BackgroundCall commit = new BackgroundCall(second::commit);
                await(() -> commit.isDone() || waitingOnOutputShard() == 1, "commit has reached the shard");

                Session third = connect(uri(0)).createSession();
                BackgroundCall send = new BackgroundCall(() -> send(third, OUTPUT, "b", "third"));
                await(() -> send.isDone() || waitingOnOutputShard() == 2, "send has reached the shard");
                proxy.rule(FrameProxy.ALL);
                commit.join();
                send.join();

                assertEquals(List.of("first", "second", "second", "third"), receive(third.createConsumer(OUTPUT), 4));
            }
        }
    }

    @Test
    void shouldAskForARetryWhateverFailureKeepsACommitFromTheSource() throws Exception {
        placeInput(0);
        XAResource resource = prepareForward(proxy.uri());
        proxy.rule((_, template, frame) -> {
            if (isRequest(BranchVerb.COMMIT, template, frame)) {
                // The shard responds with XAER_PROTO, and the branch stays prepared.
                frame.put(VERB_OFFSET, (byte) BranchVerb.COMMIT_ONE_PHASE.value());
            }
            return frame.limit();
        });

        XAException failure = assertThrows(XAException.class, () -> resource.commit(xid("first"), false));

        assertEquals(XAException.XAER_RMFAIL, failure.errorCode);
        MessageConsumer input = connect(uri(0)).createSession().createConsumer(INPUT);
        assertNull(input.receiveNoWait());
        proxy.rule(FrameProxy.ALL);
        resource.commit(xid("first"), false);
        assertEquals(List.of("second"), receive(input, 1));
    }

    @Test
    void shouldRecoverAShardThatDoesNotListItsBranchesAfterTheSinks() throws Exception {
        admin.shards().add(uri(2), BOUNDED);
        place("queue://input", 1);
        place("queue://output", 2);
        placeInput(1);
        prepareForward(uri(0));
        CompletableFuture<Void> arrival = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        proxy.rule((_, template, frame) -> {
            if (template == ListBranchesDecoder.TEMPLATE_ID) {
                // The user has no permission to list all branches.
                frame.put(BODY_OFFSET + ListBranchesDecoder.allEncodingOffset(), (byte) 1);
            } else if (isRequest(BranchVerb.COMMIT, template, frame)) {
                arrival.complete(null);
                release.join();
            }
            return frame.limit();
        });
        try (EponaRuntime process = new EponaRuntime()) {
            XAResource recovery = recoveryIn(process, proxy.uri());
            BackgroundCall commit = new BackgroundCall(() -> recovery.commit(xid("first"), false));
            try {
                arrival.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
                assertEquals(
                        List.of("first"),
                        receive(connect(uri(0)).createSession().createConsumer(OUTPUT), 1));
            } finally {
                release.complete(null);
            }
            commit.join();
        }
    }

    @Test
    void shouldRecoverOnTheSourceWhileAnUnrelatedShardIsDown() throws Exception {
        admin.shards().add(uri(2), BOUNDED);
        placeInput(0);
        prepareForward(uri(0));
        MessageConsumer input = connect(uri(0)).createSession().createConsumer(INPUT);
        try (EponaRuntime process = new EponaRuntime()) {
            XAResource recovery = recoveryIn(process, uri(0) + "?resumeTimeoutMs=200");
            stop(2);

            XAException failure = assertThrows(XAException.class, () -> recovery.commit(xid("first"), false));

            assertEquals(XAException.XAER_RMFAIL, failure.errorCode);
            assertEquals(List.of("second"), receive(input, 1));
            restart(2);
        }
    }

    private static boolean isRequest(BranchVerb verb, int template, ByteBuffer frame) {
        return template == CompleteBranchDecoder.TEMPLATE_ID && frame.get(VERB_OFFSET) == verb.value();
    }

    /** Prepares a transaction manager's branch that forwards the first input. */
    private XAResource prepareForward(String uri) throws JMSException, XAException {
        XASession session = begin(connect(uri + "?prefetchMessages=0"), "first");
        takeInput(session, "first");
        send(session, OUTPUT, "g", "first");
        session.getXAResource().end(xid("first"), XAResource.TMSUCCESS);
        session.getXAResource().prepare(xid("first"));
        return session.getXAResource();
    }

    /** A resource that does not know on which shards a branch has work. */
    private static XAResource recoveryIn(EponaRuntime process, String uri) throws JMSException {
        return new EponaXAConnectionFactory(uri)
                .with(process)
                .createXAConnection(USER, Login.PASSWORD)
                .createXASession()
                .getXAResource();
    }

    private void placeInput(int shard) throws JMSException {
        if (shard == 2) {
            admin.shards().add(uri(2), BOUNDED);
            place("queue://input", 2);
        }
        Session session = connect(uri(0)).createSession();
        send(session, INPUT, "account", "first");
        send(session, INPUT, "account", "second");
    }

    private static void takeInput(Session session, String expected) throws JMSException {
        assertEquals(List.of(expected), receive(session.createConsumer(INPUT), 1));
    }

    private void follow(Follower follower, XAConnection connection) throws Exception {
        Session session = switch (follower) {
            case SEND -> connection.createSession();
            case LOCAL_COMMIT, NEXT_WORKER -> connection.createSession(Session.SESSION_TRANSACTED);
            case ONE_PHASE, TWO_PHASES -> begin(connection, follower.name());
        };
        if (follower == Follower.NEXT_WORKER) {
            takeInput(session, "second");
            send(session, LOCAL, null, "makes shard 0 the coordinator");
        }
        send(session, OUTPUT, follower.name(), "second");
        if (follower == Follower.ONE_PHASE || follower == Follower.TWO_PHASES) {
            commit((XASession) session, follower.name(), follower == Follower.ONE_PHASE);
        } else if (follower != Follower.SEND) {
            session.commit();
        }
    }

    private long waitingOnOutputShard() throws JMSException {
        List<Long> counts = new ArrayList<>();
        admin.shards().forEachRow(1, "status", "", row -> counts.add((Long) row.get("waitingProducers")));
        return counts.getFirst();
    }

    private XASession begin(XAConnection connection, String name) throws JMSException, XAException {
        XASession session = connection.createXASession();
        session.getXAResource().start(xid(name), XAResource.TMNOFLAGS);
        return session;
    }

    private void commit(XASession session, String name, boolean isOnePhase) throws XAException {
        XAResource resource = session.getXAResource();
        resource.end(xid(name), XAResource.TMSUCCESS);
        if (!isOnePhase) {
            resource.prepare(xid(name));
        }
        resource.commit(xid(name), isOnePhase);
    }
}
