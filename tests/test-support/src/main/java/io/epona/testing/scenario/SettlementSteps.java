package io.epona.testing.scenario;

import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.ModelMessage;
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
    static ModelSessionId busySession(TrialContext trial, Predicate<ModelSessionId> isWanted) {
        return trial.pick(trial.sessions().stream().filter(isWanted).filter(session -> isBusy(trial, session)));
    }

    static boolean isBusy(TrialContext trial, ModelSessionId session) {
        return !trial.model.transactions().pending(session).isEmpty()
                || trial.model.consumers().of(session).stream()
                        .anyMatch(consumer -> !consumer.held().isEmpty());
    }

    static List<ModelMessageCopy> seen(TrialContext trial, ModelSessionId session) {
        return trial.model.consumers().of(session).stream()
                .flatMap(consumer -> ConsumerSteps.seen(trial, consumer).stream())
                .toList();
    }

    /** Whether the transaction can take effect. */
    private static boolean willSucceed(TrialContext trial, ModelSessionId session, List<ModelMessageCopy> consumed) {
        TransactionsModel transactions = trial.model.transactions();
        return !transactions.isDoomed(session) && !transactions.isBlocked(session, consumed);
    }

    static void commit(TrialContext trial) {
        ModelSessionId session = busySession(trial, each -> true);
        if (session != null) {
            commit(trial, session);
        }
    }

    static void commit(TrialContext trial, ModelSessionId session) {
        List<ModelMessageCopy> consumed = seen(trial, session).stream()
                .filter(copy -> session.mode() != ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE || !trial.oneIn(4))
                .toList();
        trial.note("commit " + session + " " + TrialContext.shortened(TrialContext.deliveries(consumed)));
        if (end(trial, session, consumed, () -> trial.clients.commit(session, TrialContext.deliveries(consumed)))) {
            trial.model.commit(session, consumed);
        }
    }

    static void prepare(TrialContext trial) {
        ModelSessionId session = busySession(trial, each -> each.mode() == ModelSessionId.Mode.XA);
        List<ModelMessageCopy> consumed = session == null ? List.of() : seen(trial, session);
        TransactionsModel transactions = trial.model.transactions();
        // Whether a branch with nothing but late replies is read-only is up to the broker.
        if (session == null
                || consumed.isEmpty() && transactions.pending(session).stream().allMatch(transactions::isLateReply)) {
            return;
        }
        String branch = trial.clients.branch(session);
        trial.note("prepare " + branch + " of " + session + " "
                + TrialContext.shortened(TrialContext.deliveries(consumed)));
        if (end(trial, session, consumed, () -> trial.clients.prepare(session, TrialContext.deliveries(consumed)))) {
            trial.model.prepare(branch, session, consumed);
        }
    }

    /** Commits or prepares; whether that has succeeded. If not, the driver has rolled back. */
    private static boolean end(
            TrialContext trial,
            ModelSessionId session,
            List<ModelMessageCopy> consumed,
            Supplier<BrokerResponse> call) {
        if (willSucceed(trial, session, consumed)) {
            // A branch that has consumed nothing but volatile messages is empty after a crash.
            boolean isRepeatable = session.mode() != ModelSessionId.Mode.XA || !trial.model.hasVolatileState();
            // The moment of the crash would decide whether the former routes apply, or those at the time of the resend.
            isRepeatable &= !trial.model.transactions().isRoutedDifferentlyNow(session);
            List<ModelMessage> sent = trial.model.transactions().pending(session);
            isRepeatable &= !trial.model.repeatsVolatileIdAmong(sent);
            trial.expect(true, isRepeatable ? trial.crashable(ProducerSteps.isVolatile(sent), call) : call.get());
            return true;
        }
        TransactionsModel transactions = trial.model.transactions();
        boolean backsOff = !consumed.isEmpty() && !transactions.isDoomed(session);
        // In real time, an XA branch would wait 20 seconds for room.
        boolean isPredictable = trial.has(ModelTestFeature.VIRTUAL_TIME)
                ? !backsOff || transactions.canPredictBackoff(consumed)
                : !backsOff && session.mode() != ModelSessionId.Mode.XA;
        if (!isPredictable) {
            rollBack(trial, session, consumed);
            return false;
        }
        trial.expect(false, call.get());
        if (backsOff) {
            // This runs the broker's timers, which ends the pause of a sole consumer's queue.
            trial.faults.setClock(trial.faults.nowMs());
            transactions.onBlocked(consumed);
        }
        onRolledBack(trial, session, backsOff ? List.of() : consumed);
        return false;
    }

    static void rollBack(TrialContext trial) {
        ModelSessionId session = busySession(trial, each -> true);
        if (session != null) {
            rollBack(trial, session, seen(trial, session));
        }
    }

    private static void rollBack(TrialContext trial, ModelSessionId session, List<ModelMessageCopy> seen) {
        trial.note("roll back " + session + " " + TrialContext.shortened(TrialContext.deliveries(seen)));
        trial.clients.rollBack(session, TrialContext.deliveries(seen));
        onRolledBack(trial, session, seen);
    }

    static void onRolledBack(TrialContext trial, ModelSessionId session, List<ModelMessageCopy> seen) {
        trial.model.transactions().rollBack(session, seen);
        if (session.mode() != ModelSessionId.Mode.XA) {
            for (ModelConsumer consumer : trial.model.consumers().of(session)) {
                consumer.held().forEach(trial.model.consumers()::requeue);
                consumer.setCredit(0);
            }
        }
    }

    /** Takes all credit from the consumers, then rolls back all that their sessions hold. */
    static void releaseAll(TrialContext trial, List<ModelSessionId> sessions) {
        for (ModelSessionId session : sessions) {
            trial.model.consumers().of(session).stream()
                    .filter(consumer -> consumer.credit() > 0)
                    .forEach(consumer -> ConsumerSteps.receive(trial, consumer, 0));
        }
        for (ModelSessionId session : sessions) {
            if (isBusy(trial, session)) {
                rollBack(
                        trial,
                        session,
                        trial.model.consumers().of(session).stream()
                                .flatMap(consumer -> consumer.held().stream())
                                .toList());
                trial.verify();
            }
        }
    }

    /** A consumer fails again and again. */
    static void poison(TrialContext trial) {
        ModelConsumer consumer = trial.pick(ConsumerSteps.openConsumers(trial));
        for (int round = 0; consumer != null && round < POISON_ROUNDS; round++) {
            ConsumerSteps.receive(trial, consumer, 1);
            if (consumer.held().isEmpty()) {
                return;
            }
            releaseAll(trial, List.of(consumer.session()));
        }
    }

    static void decide(TrialContext trial) {
        String branch = trial.pick(trial.model.transactions().prepared());
        if (branch != null) {
            decide(trial, branch, trial.pick(trial.model.transactions().decisionsFor(branch)));
        }
    }

    static void decide(TrialContext trial, String branch, ModelXaBranchDecision decision) {
        TransactionsModel transactions = trial.model.transactions();
        Set<String> listed = trial.clients.preparedBranches();
        ModelViolation.unless(
                listed.equals(Set.copyOf(transactions.prepared())),
                "other branches are prepared",
                () -> "expected=" + transactions.prepared() + " got=" + listed);
        trial.note("decide " + branch + " " + decision);
        Supplier<BrokerResponse> call = () -> trial.clients.decide(branch, decision);
        boolean isRollback =
                decision == ModelXaBranchDecision.ROLLBACK || decision == ModelXaBranchDecision.OPERATOR_ROLLBACK;
        // A crash may lose a delivery count, and the non-persistent messages of a prepared branch.
        boolean isRepeatable =
                isRollback ? !transactions.hasConsumed(branch) : !ProducerSteps.isVolatile(transactions.sent(branch));
        isRepeatable &= isRollback || !trial.model.repeatsVolatileIdAmong(transactions.sent(branch));
        trial.expect(true, isRepeatable ? trial.crashable(false, call) : call.get());
        transactions.decide(branch, decision);
    }

    /** An application ends, and is started again. */
    static void reconnect(TrialContext trial) {
        int client = trial.random.nextInt(ModelSessionId.CLIENTS);
        releaseAll(
                trial,
                trial.sessions().stream()
                        .filter(session -> session.client() == client)
                        .toList());
        trial.note("close client " + client);
        trial.clients.reconnect(client);
        trial.model.replaceClient(client);
    }
}
