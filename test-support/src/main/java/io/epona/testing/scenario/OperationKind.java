package io.epona.testing.scenario;

import io.epona.testing.driver.Feature;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The kinds of operations, with their frequencies and the features that they require. */
enum OperationKind {
    SEND(30, ProducerSteps::send),
    SEND_BLOCKED(2, ProducerSteps::sendBlocked, Feature.VIRTUAL_TIME),
    SEND_IN_TRANSACTION(10, ProducerSteps::sendInTransaction),
    CHURN(4, ProducerSteps::churn, Feature.CHURN),
    CREATE_TEMPORARY(2, ProducerSteps::createTemporary, Feature.TEMPORARY_DESTINATIONS),
    DELETE_TEMPORARY(1, ProducerSteps::deleteTemporary, Feature.TEMPORARY_DESTINATIONS),
    OPEN_CONSUMER(8, ConsumerSteps::open),
    CLOSE_CONSUMER(4, ConsumerSteps::close),
    RECEIVE(20, ConsumerSteps::receive),
    GRANT_CREDIT(6, ConsumerSteps::grantCredit, Feature.PREFETCH),
    GIVE_BACK(3, ConsumerSteps::giveBack, Feature.PREFETCH),
    LOAD(2, ConsumerSteps::load, Feature.CONNECTION_CONSUMERS),
    BROWSE(3, ConsumerSteps::browse),
    UNSUBSCRIBE(1, ConsumerSteps::unsubscribe, Feature.TOPICS),
    FAN_OUT(2, ConsumerSteps::fanOut, Feature.TOPICS, Feature.FAN_OUT),
    COMMIT(14, SettlementSteps::commit),
    ROLL_BACK(6, SettlementSteps::rollBack),
    POISON(1, SettlementSteps::poison, Feature.DEAD_LETTERS),
    PREPARE(5, SettlementSteps::prepare, Feature.XA),
    DECIDE(3, SettlementSteps::decide, Feature.XA),
    RECONNECT(1, SettlementSteps::reconnect),
    CREATE(2, AdminSteps::create),
    DELETE(2, AdminSteps::delete, Feature.DELETION),
    SET_PROPERTIES(7, AdminSteps::setProperties),
    PURGE(1, AdminSteps::purge, Feature.SWEEPS),
    MOVE(3, AdminSteps::move, Feature.SWEEPS),
    RESCHEDULE(2, AdminSteps::reschedule, Feature.SWEEPS),
    SCHEDULE(2, AdminSteps::schedule, Feature.SCHEDULES),
    INSPECT(1, AdminSteps::inspect),
    REPLAY(3, HistorySteps::replay, Feature.HISTORY),
    SEEK(3, HistorySteps::seek, Feature.HISTORY, Feature.TOPICS),
    SUBSCRIBE_IN_THE_PAST(3, HistorySteps::subscribe, Feature.HISTORY, Feature.TOPICS),
    SEARCH(1, HistorySteps::search, Feature.HISTORY),
    SHARE_SUBSCRIPTION(2, CompoundSteps::shareSubscription, Feature.VIRTUAL_TIME, Feature.TOPICS, Feature.WILDCARDS),
    OUTGROW_RETENTION(2, CompoundSteps::outgrowRetention, Feature.VIRTUAL_TIME, Feature.TOPICS, Feature.HISTORY),
    PASS_TIME(6, FaultSteps::passTime, Feature.VIRTUAL_TIME),
    SET_CLOCK_BACK(1, FaultSteps::setClockBack, Feature.VIRTUAL_TIME, Feature.CLOCK_JUMPS),
    RESTART(3, FaultSteps::restart, Feature.RESTARTS),
    DROP_SOCKET(2, FaultSteps::dropSocket, Feature.CLIENT_FAILURES),
    LOSE_CLIENT(1, FaultSteps::loseClient, Feature.CLIENT_FAILURES),
    FILL_DISK(1, FaultSteps::fillDisk, Feature.FULL_DISK);

    private final int weight;
    private final Consumer<ScenarioRun> step;
    private final List<Feature> needs;

    OperationKind(int weight, Consumer<ScenarioRun> step, Feature... needs) {
        this.weight = weight;
        this.step = step;
        this.needs = List.of(needs);
    }

    /** 0 if it cannot be done with these features. */
    int weight(Set<Feature> features) {
        return features.containsAll(needs) ? weight : 0;
    }

    void apply(ScenarioRun run) {
        step.accept(run);
    }
}
