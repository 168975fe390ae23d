package io.epona.testing.scenario;

import io.epona.testing.driver.ModelTestFeature;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** The kinds of operations, with their frequencies and the features that they require. */
enum ModelTestOperationKind {
    SEND(30, ModelTestProducerSteps::send),
    SEND_BLOCKED(2, ModelTestProducerSteps::sendBlocked, ModelTestFeature.VIRTUAL_TIME),
    SEND_IN_TRANSACTION(10, ModelTestProducerSteps::sendInTransaction),
    CHURN(4, ModelTestProducerSteps::churn, ModelTestFeature.CHURN),
    CREATE_TEMPORARY(2, ModelTestProducerSteps::createTemporary, ModelTestFeature.TEMPORARY_DESTINATIONS),
    DELETE_TEMPORARY(1, ModelTestProducerSteps::deleteTemporary, ModelTestFeature.TEMPORARY_DESTINATIONS),
    OPEN_CONSUMER(8, ModelTestCompoundSteps::openConsumer),
    CLOSE_CONSUMER(4, ModelTestConsumerSteps::close),
    RECEIVE(20, ModelTestConsumerSteps::receive),
    GRANT_CREDIT(6, ModelTestConsumerSteps::grantCredit, ModelTestFeature.PREFETCH),
    GIVE_BACK(3, ModelTestConsumerSteps::giveBack, ModelTestFeature.PREFETCH),
    LOAD(2, ModelTestConsumerSteps::load, ModelTestFeature.CONNECTION_CONSUMERS),
    BROWSE(3, ModelTestConsumerSteps::browse),
    UNSUBSCRIBE(1, ModelTestConsumerSteps::unsubscribe, ModelTestFeature.TOPICS),
    FAN_OUT(2, ModelTestConsumerSteps::fanOut, ModelTestFeature.TOPICS, ModelTestFeature.FAN_OUT),
    COMMIT(14, ModelTestSettlementSteps::commit),
    ROLL_BACK(6, ModelTestSettlementSteps::rollBack),
    POISON(1, ModelTestSettlementSteps::poison, ModelTestFeature.DEAD_LETTERS),
    PREPARE(5, ModelTestSettlementSteps::prepare, ModelTestFeature.XA),
    DECIDE(3, ModelTestSettlementSteps::decide, ModelTestFeature.XA),
    RECONNECT(1, ModelTestSettlementSteps::reconnect),
    CREATE(2, ModelTestAdminSteps::create),
    DELETE(2, ModelTestAdminSteps::delete, ModelTestFeature.DELETION),
    SET_PROPERTIES(7, ModelTestAdminSteps::setProperties),
    PURGE(1, ModelTestAdminSteps::purge, ModelTestFeature.SWEEPS),
    MOVE(3, ModelTestAdminSteps::move, ModelTestFeature.SWEEPS),
    RESCHEDULE(2, ModelTestAdminSteps::reschedule, ModelTestFeature.SWEEPS),
    BROWSE_SUBSCRIPTION(2, ModelTestSubscriptionSteps::browse, ModelTestFeature.TOPICS),
    PURGE_SUBSCRIPTION(2, ModelTestSubscriptionSteps::purge, ModelTestFeature.TOPICS, ModelTestFeature.SWEEPS),
    DELETE_SUBSCRIPTION(1, ModelTestSubscriptionSteps::delete, ModelTestFeature.TOPICS, ModelTestFeature.DELETION),
    SCHEDULE(2, ModelTestAdminSteps::schedule, ModelTestFeature.SCHEDULES),
    INSPECT(1, ModelTestAdminSteps::inspect),
    REPLAY(3, ModelTestHistorySteps::replay, ModelTestFeature.HISTORY),
    SEEK(3, ModelTestHistorySteps::seek, ModelTestFeature.HISTORY, ModelTestFeature.TOPICS),
    SUBSCRIBE_IN_THE_PAST(3, ModelTestHistorySteps::subscribe, ModelTestFeature.HISTORY, ModelTestFeature.TOPICS),
    SEARCH(1, ModelTestHistorySteps::search, ModelTestFeature.HISTORY),
    SHARE_SUBSCRIPTION(
            2,
            ModelTestCompoundSteps::shareSubscription,
            ModelTestFeature.VIRTUAL_TIME,
            ModelTestFeature.TOPICS,
            ModelTestFeature.WILDCARDS),
    OUTGROW_RETENTION(
            2,
            ModelTestCompoundSteps::outgrowRetention,
            ModelTestFeature.VIRTUAL_TIME,
            ModelTestFeature.TOPICS,
            ModelTestFeature.HISTORY),
    OUTLAST_OTHER_TRAFFIC(
            2, ModelTestCompoundSteps::outlastOtherTraffic, ModelTestFeature.HISTORY, ModelTestFeature.CHURN),
    PASS_TIME(6, ModelTestFaultSteps::passTime, ModelTestFeature.VIRTUAL_TIME),
    STEP_CLOCK(1, ModelTestFaultSteps::stepClock, ModelTestFeature.VIRTUAL_TIME, ModelTestFeature.CLOCK_JUMPS),
    RESTART(3, ModelTestFaultSteps::restart, ModelTestFeature.RESTARTS),
    DROP_SOCKET(2, ModelTestFaultSteps::dropSocket, ModelTestFeature.CLIENT_FAILURES),
    LOSE_CLIENT(1, ModelTestFaultSteps::loseClient, ModelTestFeature.CLIENT_FAILURES),
    FILL_DISK(1, ModelTestFaultSteps::fillDisk, ModelTestFeature.FULL_DISK);

    private final int weight;
    private final Consumer<ModelTestRunContext> step;
    private final List<ModelTestFeature> needs;

    ModelTestOperationKind(int weight, Consumer<ModelTestRunContext> step, ModelTestFeature... needs) {
        this.weight = weight;
        this.step = step;
        this.needs = List.of(needs);
    }

    /** 0 if it cannot be done with these features. */
    int weight(Set<ModelTestFeature> features) {
        return features.containsAll(needs) ? weight : 0;
    }

    void apply(ModelTestRunContext run) {
        step.accept(run);
    }
}
