package io.epona.testing.scenario;

import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.ModelXaBranchDecision;
import io.epona.testing.model.ModelConsumer;
import io.epona.testing.model.ModelMessageCopy;
import io.epona.testing.model.ModelViolation;
import io.epona.testing.model.TransactionsModel;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** How sessions settle their work: acknowledgements, transactions and XA. */
final class SettlementSteps {
    /** One more than the default of {@code maxDeliveries}. */
    private static final int POISON_ROUNDS = 11;

    private SettlementSteps() {}

    /** A session that has something to settle; null if there is none. */
    static ModelSessionId busySession(RunContext run, Predicate<ModelSessionId> isWanted) {
        return run.pick(run.sessions().stream().filter(isWanted).filter(session -> isBusy(run, session)));
    }

    static boolean isBusy(RunContext run, ModelSessionId session) {
        return !run.model.transactions().pending(session).isEmpty()
                || run.model.consumers().of(session).stream()
                        .anyMatch(consumer -> !consumer.held().isEmpty());
    }

    static List<ModelMessageCopy> seen(RunContext run, ModelSessionId session) {
        return run.model.consumers().of(session).stream()
                .flatMap(consumer -> ConsumerSteps.seen(run, consumer).stream())
                .toList();
    }

    /** Whether the transaction can take effect. */
    private static boolean willSucceed(RunContext run, ModelSessionId session, List<ModelMessageCopy> consumed) {
        TransactionsModel transactions = run.model.transactions();
        return !transactions.isDoomed(session) && !transactions.isBlocked(session, consumed);
    }

    static void commit(RunContext run) {
        ModelSessionId session = busySession(run, each -> true);
        if (session != null) {
            commit(run, session);
        }
    }

    static void commit(RunContext run, ModelSessionId session) {
        List<ModelMessageCopy> consumed = seen(run, session).stream()
                .filter(copy -> session.mode() != ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE || !run.oneIn(4))
                .toList();
        run.note("commit " + session + " " + RunContext.shortened(RunContext.deliveries(consumed)));
        if (end(run, session, consumed, () -> run.clients.commit(session, RunContext.deliveries(consumed)))) {
            run.model.commit(session, consumed);
        }
    }

    static void prepare(RunContext run) {
        ModelSessionId session = busySession(run, each -> each.mode() == ModelSessionId.Mode.XA);
        List<ModelMessageCopy> consumed = session == null ? List.of() : seen(run, session);
        TransactionsModel transactions = run.model.transactions();
        // Whether a branch with nothing but late replies is read-only is up to the broker.
        if (session == null
                || consumed.isEmpty() && transactions.pending(session).stream().allMatch(transactions::isLateReply)) {
            return;
        }
        String branch = run.clients.branch(session);
        run.note("prepare " + branch + " of " + session + " " + RunContext.shortened(RunContext.deliveries(consumed)));
        if (end(run, session, consumed, () -> run.clients.prepare(session, RunContext.deliveries(consumed)))) {
            run.model.prepare(branch, session, consumed);
        }
    }

    /** Commits or prepares; whether that has succeeded. If not, the driver has rolled back. */
    private static boolean end(
            RunContext run, ModelSessionId session, List<ModelMessageCopy> consumed, Supplier<BrokerResponse> call) {
        if (willSucceed(run, session, consumed)) {
            // A branch that has consumed nothing but volatile messages is empty after a crash.
            boolean isRepeatable = session.mode() != ModelSessionId.Mode.XA || !run.model.hasVolatileState();
            // The moment of the crash would decide whether the former routes apply, or those at the time of the resend.
            isRepeatable &= !run.model.transactions().isRoutedDifferentlyNow(session);
            boolean isVolatile =
                    ProducerSteps.isVolatile(run.model.transactions().pending(session));
            run.expect(true, isRepeatable ? run.crashable(isVolatile, call) : call.get());
            return true;
        }
        TransactionsModel transactions = run.model.transactions();
        boolean backsOff = !consumed.isEmpty() && !transactions.isDoomed(session);
        // In real time, an XA branch would wait 20 seconds for room.
        boolean isPredictable = run.has(ModelTestFeature.VIRTUAL_TIME)
                ? !backsOff || transactions.canPredictBackoff(consumed)
                : !backsOff && session.mode() != ModelSessionId.Mode.XA;
        if (!isPredictable) {
            rollBack(run, session, consumed);
            return false;
        }
        run.expect(false, call.get());
        if (backsOff) {
            // This runs the broker's timers, which ends the pause of a sole consumer's queue.
            run.faults.setClock(run.faults.nowMs());
            transactions.onBlocked(consumed);
        }
        onRolledBack(run, session, backsOff ? List.of() : consumed);
        return false;
    }

    static void rollBack(RunContext run) {
        ModelSessionId session = busySession(run, each -> true);
        if (session != null) {
            rollBack(run, session, seen(run, session));
        }
    }

    private static void rollBack(RunContext run, ModelSessionId session, List<ModelMessageCopy> seen) {
        run.note("roll back " + session + " " + RunContext.shortened(RunContext.deliveries(seen)));
        run.clients.rollBack(session, RunContext.deliveries(seen));
        onRolledBack(run, session, seen);
    }

    static void onRolledBack(RunContext run, ModelSessionId session, List<ModelMessageCopy> seen) {
        run.model.transactions().rollBack(session, seen);
        if (session.mode() != ModelSessionId.Mode.XA) {
            for (ModelConsumer consumer : run.model.consumers().of(session)) {
                consumer.held().forEach(run.model.consumers()::requeue);
                consumer.setCredit(0);
            }
        }
    }

    /** Takes all credit from the consumers, then rolls back all that their sessions hold. */
    static void releaseAll(RunContext run, List<ModelSessionId> sessions) {
        for (ModelSessionId session : sessions) {
            run.model.consumers().of(session).stream()
                    .filter(consumer -> consumer.credit() > 0)
                    .forEach(consumer -> ConsumerSteps.receive(run, consumer, 0));
        }
        for (ModelSessionId session : sessions) {
            if (isBusy(run, session)) {
                rollBack(
                        run,
                        session,
                        run.model.consumers().of(session).stream()
                                .flatMap(consumer -> consumer.held().stream())
                                .toList());
                run.verify();
            }
        }
    }

    /** A consumer fails again and again. */
    static void poison(RunContext run) {
        ModelConsumer consumer = run.pick(ConsumerSteps.openConsumers(run));
        for (int round = 0; consumer != null && round < POISON_ROUNDS; round++) {
            ConsumerSteps.receive(run, consumer, 1);
            if (consumer.held().isEmpty()) {
                return;
            }
            releaseAll(run, List.of(consumer.session()));
        }
    }

    static void decide(RunContext run) {
        String branch = run.pick(run.model.transactions().prepared());
        if (branch != null) {
            decide(run, branch, run.pick(run.model.transactions().decisionsFor(branch)));
        }
    }

    static void decide(RunContext run, String branch, ModelXaBranchDecision decision) {
        TransactionsModel transactions = run.model.transactions();
        Set<String> listed = run.clients.preparedBranches();
        ModelViolation.unless(
                listed.equals(Set.copyOf(transactions.prepared())),
                "other branches are prepared",
                () -> "expected=" + transactions.prepared() + " got=" + listed);
        run.note("decide " + branch + " " + decision);
        Supplier<BrokerResponse> call = () -> run.clients.decide(branch, decision);
        boolean isRollback =
                decision == ModelXaBranchDecision.ROLLBACK || decision == ModelXaBranchDecision.OPERATOR_ROLLBACK;
        // A crash may lose a delivery count, and the non-persistent messages of a prepared branch.
        boolean isRepeatable =
                isRollback ? !transactions.hasConsumed(branch) : !ProducerSteps.isVolatile(transactions.sent(branch));
        run.expect(true, isRepeatable ? run.crashable(false, call) : call.get());
        transactions.decide(branch, decision);
    }

    /** An application ends, and is started again. */
    static void reconnect(RunContext run) {
        int client = run.random.nextInt(ModelSessionId.CLIENTS);
        releaseAll(
                run,
                run.sessions().stream()
                        .filter(session -> session.client() == client)
                        .toList());
        run.note("close client " + client);
        run.clients.reconnect(client);
        run.model.replaceClient(client);
    }
}
