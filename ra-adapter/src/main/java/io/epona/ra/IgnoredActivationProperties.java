package io.epona.ra;

import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Activation properties of other providers that have no effect here. Those that do have one are setters of
 * {@link EponaActivationSpec}.
 */
final class IgnoredActivationProperties {
    /** Includes what its predecessors HornetQ and JBoss Messaging had, which Artemis accepts, too. */
    private static final String ARTEMIS = """
            autoGroup blockOnAcknowledge blockOnDurableSend blockOnNonDurableSend cacheDestinations
            cacheLargeMessagesClient callFailoverTimeout callTimeout clientFailureCheckPeriod compressLargeMessage
            compressionLevel confirmationWindowSize connectionLoadBalancingPolicyClassName connectionParameters
            connectionTTL connectorClassName consumerMaxRate consumerWindowSize deserializationAllowList
            deserializationBlackList deserializationDenyList deserializationWhiteList discoveryAddress
            discoveryInitialWaitTimeout discoveryLocalBindAddress discoveryPort discoveryRefreshTimeout dLQHandler
            dLQJNDIName dLQMaxResent dupsOKBatchSize enable1xPrefixes enableSharedClientID failoverOnInitialConnection
            failoverOnServerShutdown groupID hA initialConnectAttempts initialMessagePacketSize
            jgroupsChannelLocatorClass jgroupsChannelName jgroupsChannelRefName jgroupsFile jndiParams keepAlive
            keepAliveMillis localTx maxMessages maxRetryInterval minLargeMessageSize minSession preAcknowledge
            producerMaxRate producerWindowSize protocolManagerFactoryStr providerAdapterJNDI queuePrefix
            rebalanceConnections reconnectAttempts reconnectInterval retryInterval retryIntervalMultiplier
            scheduledThreadPoolMaxSize setupAttempts setupInterval singleConnection threadPoolMaxSize topicPrefix
            transactionBatchSize transactionTimeout useDLQ useGlobalPools useLocalTx useTopologyForLoadBalancing
            """;

    private static final String ACTIVEMQ_CLASSIC = """
            backOffMultiplier enableBatch keyStore keyStoreKeyPassword keyStorePassword keyStoreType
            maximumRedeliveryDelay maxMessagesPerBatch maxMessagesPerSessions noLocal redeliveryBackOffMultiplier
            redeliveryUseExponentialBackOff trustStore trustStorePassword trustStoreType useExponentialBackOff
            useRAManagedTransaction
            """;

    private static final String OPEN_MQ = """
            addressList addressListBehavior addressListIterations customAcknowledgeMode
            endpointExceptionRedeliveryAttempts endpointExceptionRedeliveryInterval endpointPoolResizeCount
            endpointPoolResizeTimeout endpointPoolSteadySize groupName mdbName options reconnectEnabled
            sendUndeliverableMsgsToDMQ useSharedSubscriptionInClusteredContainer
            """;

    private static final Set<String> IGNORED = Stream.of(ARTEMIS, ACTIVEMQ_CLASSIC, OPEN_MQ)
            .flatMap(names -> Stream.of(names.toLowerCase(Locale.ROOT).split("\\s+")))
            .collect(Collectors.toUnmodifiableSet());

    private IgnoredActivationProperties() {}

    static boolean isIgnored(String name) {
        return IGNORED.contains(name.toLowerCase(Locale.ROOT));
    }
}
