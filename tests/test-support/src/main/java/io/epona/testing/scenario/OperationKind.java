package io.epona.testing.scenario;

import io.epona.testing.driver.ModelTestFeature;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The kinds of operations, with their frequencies and the features that they require. */
enum OperationKind {
    SEND(30, ProducerSteps::send),
    SEND_BLOCKED(2, ProducerSteps::sendBlocked, ModelTestFeature.VIRTUAL_TIME),
    SEND_IN_TRANSACTION(10, ProducerSteps::sendInTransaction),
    CHURN(4, ProducerSteps::churn, ModelTestFeature.CHURN),
    CREATE_TEMPORARY(2, ProducerSteps::createTemporary, ModelTestFeature.TEMPORARY_DESTINATIONS),
    DELETE_TEMPORARY(1, ProducerSteps::deleteTemporary, ModelTestFeature.TEMPORARY_DESTINATIONS),
    OPEN_CONSUMER(8, CompoundSteps::openConsumer),
    CLOSE_CONSUMER(4, ConsumerSteps::close),
    RECEIVE(20, ConsumerSteps::receive),
    GRANT_CREDIT(6, ConsumerSteps::grantCredit, ModelTestFeature.PREFETCH),
    RELEASE(3, ConsumerSteps::release, ModelTestFeature.PREFETCH),
    LOAD(2, ConsumerSteps::load, ModelTestFeature.CONNECTION_CONSUMERS),
    BROWSE(3, ConsumerSteps::browse),
    UNSUBSCRIBE(1, ConsumerSteps::unsubscribe, ModelTestFeature.TOPICS),
    FAN_OUT(2, ConsumerSteps::fanOut, ModelTestFeature.TOPICS, ModelTestFeature.FAN_OUT),
    COMMIT(14, SettlementSteps::commit),
    ROLL_BACK(6, SettlementSteps::rollBack),
    POISON(1, SettlementSteps::poison, ModelTestFeature.DEAD_LETTERS),
    PREPARE(5, SettlementSteps::prepare, ModelTestFeature.XA),
    DECIDE(3, SettlementSteps::decide, ModelTestFeature.XA),
    RECONNECT(1, SettlementSteps::reconnect),
    CREATE(2, AdminSteps::create),
    DELETE(2, AdminSteps::delete, ModelTestFeature.DELETION),
    SET_PROPERTIES(7, AdminSteps::setProperties),
    PURGE(1, AdminSteps::purge, ModelTestFeature.SWEEPS),
    MOVE(3, AdminSteps::move, ModelTestFeature.SWEEPS),
    RESCHEDULE(2, AdminSteps::reschedule, ModelTestFeature.SWEEPS),
    BROWSE_SUBSCRIPTION(2, SubscriptionSteps::browse, ModelTestFeature.TOPICS),
    PURGE_SUBSCRIPTION(2, SubscriptionSteps::purge, ModelTestFeature.TOPICS, ModelTestFeature.SWEEPS),
    DELETE_SUBSCRIPTION(1, SubscriptionSteps::delete, ModelTestFeature.TOPICS, ModelTestFeature.DELETION),
    SCHEDULE(2, AdminSteps::schedule, ModelTestFeature.SCHEDULES),
    INSPECT(1, AdminSteps::inspect),
    REPLAY(3, HistorySteps::replay, ModelTestFeature.HISTORY),
    SEEK(3, HistorySteps::seek, ModelTestFeature.HISTORY, ModelTestFeature.TOPICS),
    SUBSCRIBE_IN_THE_PAST(3, HistorySteps::subscribe, ModelTestFeature.HISTORY, ModelTestFeature.TOPICS),
    SEARCH(1, HistorySteps::search, ModelTestFeature.HISTORY),
    SHARE_SUBSCRIPTION(
            2,
            CompoundSteps::shareSubscription,
            ModelTestFeature.VIRTUAL_TIME,
            ModelTestFeature.TOPICS,
            ModelTestFeature.WILDCARDS),
    OUTGROW_RETENTION(
            2,
            CompoundSteps::outgrowRetention,
            ModelTestFeature.VIRTUAL_TIME,
            ModelTestFeature.TOPICS,
            ModelTestFeature.HISTORY),
    OUTLAST_OTHER_TRAFFIC(2, CompoundSteps::outlastOtherTraffic, ModelTestFeature.HISTORY, ModelTestFeature.CHURN),
    PASS_TIME(6, FaultSteps::passTime, ModelTestFeature.VIRTUAL_TIME),
    STEP_CLOCK(1, FaultSteps::stepClock, ModelTestFeature.VIRTUAL_TIME, ModelTestFeature.CLOCK_JUMPS),
    RESTART(3, FaultSteps::restart, ModelTestFeature.RESTARTS),
    DROP_SOCKET(2, FaultSteps::dropSocket, ModelTestFeature.CLIENT_FAILURES),
    LOSE_CLIENT(1, FaultSteps::loseClient, ModelTestFeature.CLIENT_FAILURES),
    FILL_DISK(1, FaultSteps::fillDisk, ModelTestFeature.FULL_DISK),
    ROUTE(6, AdminSteps::route, ModelTestFeature.ROUTES),

    FAIL_DELIVERIES(10, GatewaySteps::fail, ModelTestFeature.GATEWAYS),
    SUBSCRIBE_IN_SCOPE(3, GatewaySteps::subscribeInScope, ModelTestFeature.GATEWAYS, ModelTestFeature.TOPICS),
    UNSUBSCRIBE_IN_SCOPE(1, GatewaySteps::unsubscribeInScope, ModelTestFeature.GATEWAYS, ModelTestFeature.TOPICS),
    CHECK_DESTINATION(1, GatewaySteps::checkDestination, ModelTestFeature.GATEWAYS),
    RUN_WORKER(2, GatewaySteps::runWorker, ModelTestFeature.GATEWAYS),
    IDLE_OUT(6, IdleDestinationSteps::idleOut, ModelTestFeature.IDLE_DESTINATIONS),
    SET_KIND(2, IdleDestinationSteps::setKind, ModelTestFeature.IDLE_DESTINATIONS);

    private final int weight;
    private final Consumer<TrialContext> step;
    private final List<ModelTestFeature> needs;

    OperationKind(int weight, Consumer<TrialContext> step, ModelTestFeature... needs) {
        this.weight = weight;
        this.step = step;
        this.needs = List.of(needs);
    }

    /** 0 if it cannot be done with these features. */
    int weight(Set<ModelTestFeature> features) {
        return features.containsAll(needs) ? weight : 0;
    }

    /**
     * Whether its frequency is drawn. Kinds that were added later must not shift the draws of seeds without their
     * feature.
     */
    boolean isDrawn(Set<ModelTestFeature> features) {
        return Stream.of(ModelTestFeature.ROUTES, ModelTestFeature.GATEWAYS, ModelTestFeature.IDLE_DESTINATIONS)
                .allMatch(feature -> !needs.contains(feature) || features.contains(feature));
    }

    void apply(TrialContext trial) {
        step.accept(trial);
    }
}
