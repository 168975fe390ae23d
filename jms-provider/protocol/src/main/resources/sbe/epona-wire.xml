<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- The frames between client and broker, and the message they carry. docs/internals/wire-protocol.md introduces them.
     Add fields only at the end of a block, with sinceVersion, and never reuse an id. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="io.epona.protocol.wire" id="17776" version="31" semanticVersion="1.0" byteOrder="littleEndian" description="Epona wire protocol">
    <types>
        <composite name="messageHeader">
            <type name="blockLength" primitiveType="uint16" />
            <type name="templateId" primitiveType="uint16" />
            <type name="schemaId" primitiveType="uint16" />
            <type name="version" primitiveType="uint16" />
        </composite>
        <composite name="groupSizeEncoding">
            <type name="blockLength" primitiveType="uint16" />
            <type name="numInGroup" primitiveType="uint16" />
        </composite>
        <composite name="shortText">
            <type name="length" primitiveType="uint16" />
            <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8" />
        </composite>
        <composite name="data">
            <type name="length" primitiveType="uint32" maxValue="1073741824" />
            <type name="varData" primitiveType="uint8" length="0" />
        </composite>
        <!-- CRC-32C of an encoded message; 0 if there is none -->
        <type name="checksum" primitiveType="int32" presence="optional" nullValue="0" />
        <!-- One bit for each shard of a cross-shard transaction, of which the lowest is its coordinator; 0 for any other -->
        <type name="shardSet" primitiveType="int32" presence="optional" nullValue="0" />
        <enum name="DestinationKind" encodingType="uint8">
            <validValue name="NONE">0</validValue>
            <validValue name="QUEUE">1</validValue>
            <validValue name="TOPIC">2</validValue>
        </enum>
        <enum name="BodyKind" encodingType="uint8">
            <validValue name="EMPTY">0</validValue>
            <validValue name="TEXT">1</validValue>
            <validValue name="BYTES">2</validValue>
            <validValue name="MAP">3</validValue>
            <validValue name="STREAM">4</validValue>
            <validValue name="OBJECT">5</validValue>
        </enum>
        <enum name="ValueKind" encodingType="uint8">
            <validValue name="NOTHING">0</validValue>
            <validValue name="BOOLEAN">1</validValue>
            <validValue name="BYTE">2</validValue>
            <validValue name="SHORT">3</validValue>
            <validValue name="CHAR">4</validValue>
            <validValue name="INT">5</validValue>
            <validValue name="LONG">6</validValue>
            <validValue name="FLOAT">7</validValue>
            <validValue name="DOUBLE">8</validValue>
            <validValue name="TEXT">9</validValue>
            <validValue name="BYTES">10</validValue>
        </enum>
        <set name="MessageFlags" encodingType="uint16">
            <choice name="persistent">0</choice>
            <choice name="hasMessageId">1</choice>
            <choice name="hasCorrelationId">2</choice>
            <choice name="correlationIdIsBytes">3</choice>
            <choice name="hasType">4</choice>
            <choice name="hasBody">5</choice>
            <choice name="hasTimestamp">6</choice>
            <choice name="asksForMemory">7</choice>
            <choice name="asksForOs">8</choice>
            <choice name="asksForFsync">9</choice>
            <choice name="delayed">10</choice>
            <choice name="grouped">11</choice>
            <choice name="compressed" sinceVersion="15">12</choice>
            <choice name="omitted" sinceVersion="18">13</choice>
            <choice name="imported" sinceVersion="21">14</choice>
            <!-- Bit 15 is never set on the wire. The journal uses it for a message with an external body. -->
        </set>
        <set name="ConsumerFlags" encodingType="uint8">
            <choice name="resumed">0</choice>
            <choice name="durable">1</choice>
            <choice name="shared">2</choice>
            <choice name="noLocal">3</choice>
            <choice name="loads">4</choice>
            <choice name="batches" sinceVersion="15">5</choice>
            <choice name="noReplace" sinceVersion="16">6</choice>
            <choice name="autoDelete" sinceVersion="22">7</choice>
        </set>
        <enum name="BranchStart" encodingType="uint8">
            <validValue name="BEGIN">1</validValue>
            <validValue name="JOIN">2</validValue>
            <validValue name="RESUME">3</validValue>
            <validValue name="REPLAY">4</validValue>
        </enum>
        <enum name="Demand" encodingType="uint8">
            <!-- The client has handled a Recall, and says nothing about its application -->
            <validValue name="NONE">0</validValue>
            <!-- The application has found the prefetch buffer empty, but may have other work -->
            <validValue name="EMPTY">1</validValue>
            <!-- It has nothing else to do -->
            <validValue name="WAITING">2</validValue>
            <!-- It waits only for the response to the Look that follows -->
            <validValue name="POLLING">3</validValue>
        </enum>
        <enum name="BranchEnd" encodingType="uint8">
            <validValue name="SUCCESS">1</validValue>
            <validValue name="SUSPEND">2</validValue>
            <validValue name="FAIL">3</validValue>
        </enum>
        <enum name="BranchVerb" encodingType="uint8">
            <validValue name="PREPARE">1</validValue>
            <validValue name="COMMIT">2</validValue>
            <validValue name="COMMIT_ONE_PHASE">3</validValue>
            <validValue name="ROLLBACK">4</validValue>
            <validValue name="FORGET">5</validValue>
            <validValue name="OPERATOR_COMMIT">6</validValue>
            <validValue name="OPERATOR_ROLLBACK">7</validValue>
            <validValue name="DEAD_LETTER">8</validValue>
        </enum>
        <enum name="BranchState" encodingType="uint8">
            <validValue name="ACTIVE">1</validValue>
            <validValue name="ROLLED_BACK">2</validValue>
            <validValue name="PREPARED">3</validValue>
            <validValue name="HEURISTICALLY_COMMITTED">4</validValue>
            <validValue name="HEURISTICALLY_ROLLED_BACK">5</validValue>
        </enum>
        <enum name="ResolutionStep" encodingType="uint8">
            <validValue name="QUERY">1</validValue>
            <validValue name="COMMIT">2</validValue>
            <validValue name="ROLLBACK">3</validValue>
            <validValue name="DONE">4</validValue>
        </enum>
        <!-- What a shard hands over -->
        <enum name="HandoverScope" encodingType="uint8">
            <validValue name="OPEN_TRANSFER">0</validValue>
            <validValue name="MOVING_KEYS">1</validValue>
            <validValue name="ALL">2</validValue>
            <validValue name="SCHEDULES">3</validValue>
            <validValue name="DUPLICATE_IDS">4</validValue>
            <validValue name="OTHER_QUEUE" sinceVersion="28">5</validValue>
            <validValue name="REMAINING_KEYS" sinceVersion="28">6</validValue>
        </enum>
        <enum name="TransferOutcome" encodingType="uint8">
            <validValue name="PENDING">0</validValue>
            <validValue name="STORED">1</validValue>
            <validValue name="REFUSED">2</validValue>
        </enum>
        <!-- Locates a fragment of a transfer, which is an encoded BacklogTransfer (the head) and then the external body of its only message, if any -->
        <composite name="TransferFragmentHeader">
            <type name="transfer" primitiveType="int64" />
            <type name="mapVersion" primitiveType="int64" />
            <type name="source" primitiveType="uint8" />
            <type name="target" primitiveType="uint8" />
            <type name="headLength" primitiveType="int32" />
            <type name="headChecksum" primitiveType="int32" />
            <type name="start" primitiveType="int32" />
        </composite>
        <set name="DeliveryFlags" encodingType="uint8">
            <choice name="persistent">0</choice>
            <choice name="grouped">1</choice>
            <choice name="firstInGroup">2</choice>
        </set>
        <enum name="CutStep" encodingType="uint8">
            <validValue name="POLL">1</validValue>
            <validValue name="BEGIN">2</validValue>
            <validValue name="END">3</validValue>
            <validValue name="RELEASE">4</validValue>
            <validValue name="ARM">5</validValue>
        </enum>
    </types>

    <!-- Connection -->
    <sbe:message name="Hello" id="1">
        <field name="magic" id="1" type="uint32" />
        <field name="protocolVersion" id="2" type="uint16" />
        <field name="resumed" id="3" type="uint8" />
        <field name="connectionIdHigh" id="4" type="int64" />
        <field name="connectionIdLow" id="5" type="int64" />
        <field name="heartbeatMs" id="6" type="uint32" />
        <field name="routes" id="9" type="uint8" sinceVersion="17" />
        <field name="shard" id="10" type="uint8" sinceVersion="17" />
        <field name="shardMapId" id="11" type="int64" sinceVersion="17" />
        <field name="shardMapVersion" id="12" type="int64" sinceVersion="17" />
        <data name="clientId" id="7" type="shortText" />
        <data name="product" id="8" type="shortText" />
    </sbe:message>
    <sbe:message name="Welcome" id="2">
        <field name="protocolVersion" id="1" type="uint16" />
        <field name="resumed" id="2" type="uint8" />
        <field name="brokerIncarnation" id="3" type="int64" />
        <field name="maxFrameLength" id="4" type="uint32" />
        <field name="heartbeatMs" id="5" type="uint32" />
        <field name="resumeGraceMs" id="6" type="uint32" />
        <field name="checksSends" id="8" type="uint8" sinceVersion="9" />
        <field name="acceptsCompression" id="9" type="uint8" sinceVersion="15" />
        <field name="sharded" id="10" type="uint8" sinceVersion="17" />
        <field name="maxMessageLength" id="11" type="uint32" sinceVersion="18" />
        <field name="verifiesSender" id="12" type="uint8" sinceVersion="25" />
        <field name="deploymentId" id="13" type="int64" sinceVersion="27" />
        <field name="siteEpoch" id="14" type="int64" sinceVersion="27" />
        <field name="forcedPromotionMs" id="15" type="int64" sinceVersion="27" />
        <!-- How many sessions the client may open early -->
        <field name="sessionPermits" id="16" type="uint8" sinceVersion="28" />
        <!-- As in SessionOpened, for a session that loses its link before that frame -->
        <field name="retentionMs" id="17" type="int64" sinceVersion="28" />
        <!-- 1: the objects that the client creates count against quotas -->
        <field name="countsUsage" id="18" type="uint8" sinceVersion="28" />
        <!-- As in Leadership -->
        <field name="clusterId" id="19" type="int64" sinceVersion="30" />
        <field name="term" id="20" type="int64" sinceVersion="30" />
        <data name="product" id="7" type="shortText" />
    </sbe:message>
    <sbe:message name="Disconnect" id="3">
        <field name="code" id="1" type="uint16" />
        <data name="reason" id="2" type="shortText" />
    </sbe:message>
    <sbe:message name="Heartbeat" id="4" />
    <sbe:message name="ResumeComplete" id="5">
        <!-- 1: the client has had short-lived consumers, so it may be attached to queues of which it holds nothing -->
        <field name="shortLived" id="1" type="uint8" sinceVersion="28" />
    </sbe:message>
    <sbe:message name="Response" id="6">
        <field name="request" id="1" type="uint32" />
        <field name="code" id="2" type="uint16" />
        <data name="text" id="3" type="shortText" />
    </sbe:message>

    <!-- Fragments of large frames -->
    <sbe:message name="Fragment" id="190" sinceVersion="16">
        <field name="session" id="1" type="uint32" />
        <field name="frameLength" id="2" type="uint32" />
        <data name="content" id="3" type="data" />
    </sbe:message>
    <sbe:message name="FragmentsGranted" id="191" sinceVersion="16">
        <field name="session" id="1" type="uint32" />
    </sbe:message>
    <sbe:message name="FragmentsReceived" id="192" sinceVersion="16">
        <field name="count" id="1" type="uint32" />
    </sbe:message>

    <!-- Sessions and producers -->
    <sbe:message name="OpenSession" id="10">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
        <field name="producerId" id="3" type="int64" />
        <field name="sendTimeoutMs" id="4" type="uint32" sinceVersion="10" />
        <field name="lastSequenceBeforeRestart" id="5" type="int64" sinceVersion="16" />
        <!-- 1: the client uses a permit, and does not wait for the response -->
        <field name="early" id="6" type="uint8" sinceVersion="28" />
    </sbe:message>
    <sbe:message name="SessionOpened" id="11">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
        <field name="lastSequence" id="3" type="int64" />
        <field name="creditBytes" id="4" type="int64" />
        <field name="unknownTo" id="6" type="int64" sinceVersion="16" />
        <field name="retentionMs" id="7" type="int64" sinceVersion="16" />
        <!-- How many more sessions the client may open early -->
        <field name="sessionPermits" id="8" type="uint8" sinceVersion="28" />
        <group name="rejected" id="5" dimensionType="groupSizeEncoding">
            <field name="sequence" id="1" type="int64" />
            <field name="code" id="2" type="uint16" />
        </group>
    </sbe:message>
    <sbe:message name="CloseSession" id="12">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
    </sbe:message>
    <sbe:message name="Send" id="13">
        <field name="session" id="1" type="uint32" />
        <field name="transacted" id="2" type="uint8" />
        <field name="sequence" id="3" type="int64" />
        <field name="checksum" id="5" type="checksum" sinceVersion="13" />
        <data name="message" id="4" type="data" />
    </sbe:message>
    <!-- A Send, followed by further messages up to the end of the frame; see MessageBatch. -->
    <sbe:message name="SendBatch" id="180" sinceVersion="15">
        <field name="session" id="1" type="uint32" />
        <field name="transacted" id="2" type="uint8" />
        <field name="sequence" id="3" type="int64" />
        <field name="checksum" id="5" type="checksum" />
        <data name="message" id="4" type="data" />
    </sbe:message>
    <sbe:message name="SendConfirmed" id="14">
        <field name="session" id="1" type="uint32" />
        <field name="sequence" id="2" type="int64" />
    </sbe:message>
    <sbe:message name="SendRejected" id="15">
        <field name="session" id="1" type="uint32" />
        <field name="code" id="2" type="uint16" />
        <field name="sequence" id="3" type="int64" />
        <data name="text" id="4" type="shortText" />
    </sbe:message>
    <sbe:message name="ProducerCredit" id="16">
        <field name="session" id="1" type="uint32" />
        <field name="bytes" id="2" type="int64" />
    </sbe:message>
    <sbe:message name="SendRateLimit" id="250" sinceVersion="25">
        <field name="session" id="1" type="uint32" />
        <!-- The quota of the session's user; 0: none -->
        <field name="bytesPerSecond" id="2" type="int64" />
        <!-- 1: the quota withholds the session's credit, or has done so within the last second -->
        <field name="throttled" id="3" type="uint8" />
    </sbe:message>

    <!-- Consumers -->
    <sbe:message name="OpenConsumer" id="20">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
        <field name="consumer" id="3" type="uint32" />
        <field name="destinationKind" id="4" type="DestinationKind" />
        <field name="flags" id="5" type="ConsumerFlags" />
        <field name="nextDeliveryId" id="6" type="int64" />
        <field name="heldMore" id="11" type="uint32" />
        <field name="priority" id="12" type="int32" sinceVersion="10" />
        <field name="from" id="13" type="int64" sinceVersion="11" />
        <!-- 1: no broker has confirmed the consumer yet, so it is new for a quota even if it is resumed -->
        <field name="unconfirmed" id="14" type="uint8" sinceVersion="25" />
        <!-- 1: the client answers Recall -->
        <field name="recallable" id="15" type="uint8" sinceVersion="28" />
        <!-- A broker may have executed a rollback of the held deliveries up to this id already -->
        <field name="settledTo" id="16" type="int64" sinceVersion="28" />
        <!-- 1: the client expects to close it after one message, and to open another -->
        <field name="shortLived" id="30" type="uint8" sinceVersion="28" />
        <!-- 1: it is closed, and a resume opens it only to claim its deliveries -->
        <field name="closed" id="31" type="uint8" sinceVersion="31" />
        <group name="held" id="7" dimensionType="groupSizeEncoding">
            <field name="deliveryId" id="1" type="int64" />
            <field name="messageNumber" id="2" type="int64" />
            <!-- 1: the client will not consume it, and is about to repeat its rollback -->
            <field name="rolledBack" id="3" type="uint8" sinceVersion="29" />
        </group>
        <data name="destination" id="8" type="shortText" />
        <data name="subscription" id="9" type="shortText" />
        <data name="selector" id="10" type="shortText" />
    </sbe:message>
    <sbe:message name="ConsumerOpened" id="21">
        <field name="request" id="1" type="uint32" />
        <field name="consumer" id="2" type="uint32" />
        <field name="holdEnded" id="4" type="uint8" sinceVersion="8" />
        <!-- 1: without credit and messages, the consumer keeps nothing from other clients -->
        <field name="mayCloseEarly" id="5" type="uint8" sinceVersion="28" />
        <group name="refused" id="3" dimensionType="groupSizeEncoding">
            <field name="deliveryId" id="1" type="int64" />
        </group>
    </sbe:message>
    <!-- Continues the list of unacknowledged deliveries that a resumed consumer reclaims -->
    <sbe:message name="HeldMore" id="35">
        <field name="consumer" id="1" type="uint32" />
        <group name="held" id="2" dimensionType="groupSizeEncoding">
            <field name="deliveryId" id="1" type="int64" />
            <field name="messageNumber" id="2" type="int64" />
            <field name="rolledBack" id="3" type="uint8" sinceVersion="29" />
        </group>
    </sbe:message>
    <!-- Reclaimed deliveries that have gone to other consumers -->
    <sbe:message name="HeldRefused" id="36">
        <field name="consumer" id="1" type="uint32" />
        <group name="refused" id="2" dimensionType="groupSizeEncoding">
            <field name="deliveryId" id="1" type="int64" />
        </group>
    </sbe:message>
    <sbe:message name="CloseConsumer" id="22">
        <field name="request" id="1" type="uint32" />
        <field name="consumer" id="2" type="uint32" />
        <field name="deliveredTo" id="3" type="int64" />
    </sbe:message>
    <sbe:message name="ConsumerCredit" id="23">
        <field name="consumer" id="1" type="uint32" />
        <field name="messages" id="2" type="uint32" />
        <field name="bytes" id="3" type="uint32" />
        <field name="waited" id="4" type="uint8" sinceVersion="15" />
        <field name="overdraft" id="5" type="uint16" sinceVersion="23" />
    </sbe:message>
    <!-- The most messages that a consumer of a destination with a delivery rate should prefetch; 0 lifts the limit -->
    <sbe:message name="PrefetchLimit" id="255" sinceVersion="25">
        <field name="consumer" id="1" type="uint32" />
        <field name="messages" id="2" type="uint32" />
    </sbe:message>
    <!-- Polls for messages: the response follows all deliveries that the broker can make now -->
    <sbe:message name="Look" id="37" sinceVersion="8">
        <field name="request" id="1" type="uint32" />
        <field name="consumer" id="2" type="uint32" />
        <field name="endsCredit" id="3" type="uint8" />
    </sbe:message>
    <!-- Returns prefetched deliveries that the application has not received -->
    <sbe:message name="Release" id="38" sinceVersion="8">
        <field name="consumer" id="1" type="uint32" />
        <group name="ranges" id="2" dimensionType="groupSizeEncoding">
            <field name="from" id="1" type="int64" />
            <field name="to" id="2" type="int64" />
        </group>
    </sbe:message>
    <sbe:message name="Delivery" id="24">
        <field name="consumer" id="1" type="uint32" />
        <field name="deliveryCount" id="2" type="uint16" />
        <field name="flags" id="3" type="DeliveryFlags" />
        <field name="deliveryId" id="4" type="int64" />
        <field name="messageNumber" id="5" type="int64" />
        <field name="checksum" id="7" type="checksum" sinceVersion="13" />
        <data name="message" id="6" type="data" />
    </sbe:message>
    <!-- A Delivery, followed by further messages up to the end of the frame; see MessageBatch. -->
    <sbe:message name="DeliveryBatch" id="181" sinceVersion="15">
        <field name="consumer" id="1" type="uint32" />
        <field name="deliveryCount" id="2" type="uint16" />
        <field name="flags" id="3" type="DeliveryFlags" />
        <field name="deliveryId" id="4" type="int64" />
        <field name="messageNumber" id="5" type="int64" />
        <field name="checksum" id="7" type="checksum" />
        <data name="message" id="6" type="data" />
    </sbe:message>
    <sbe:message name="Acknowledge" id="25">
        <field name="session" id="1" type="uint32" />
        <field name="sequence" id="2" type="int64" />
        <group name="ranges" id="3" dimensionType="groupSizeEncoding">
            <field name="consumer" id="1" type="uint32" />
            <field name="from" id="2" type="int64" />
            <field name="to" id="3" type="int64" />
        </group>
    </sbe:message>
    <sbe:message name="AcknowledgeConfirmed" id="26">
        <field name="session" id="1" type="uint32" />
        <field name="sequence" id="2" type="int64" />
    </sbe:message>
    <sbe:message name="Recover" id="27">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
        <!-- 1: backpressure or an outage has caused the rollback, which therefore is no failed delivery -->
        <field name="uncounted" id="4" type="uint8" sinceVersion="25" />
        <group name="delivered" id="3" dimensionType="groupSizeEncoding">
            <field name="consumer" id="1" type="uint32" />
            <field name="to" id="2" type="int64" />
        </group>
    </sbe:message>
    <sbe:message name="Commit" id="28">
        <field name="session" id="1" type="uint32" />
        <field name="sequence" id="2" type="int64" />
        <field name="sendCount" id="3" type="uint32" />
        <group name="ranges" id="4" dimensionType="groupSizeEncoding">
            <field name="consumer" id="1" type="uint32" />
            <field name="from" id="2" type="int64" />
            <field name="to" id="3" type="int64" />
        </group>
    </sbe:message>
    <sbe:message name="Unsubscribe" id="30">
        <field name="request" id="1" type="uint32" />
        <data name="subscription" id="2" type="shortText" />
    </sbe:message>

    <sbe:message name="Expired" id="34">
        <field name="consumer" id="1" type="uint32" />
        <field name="deliveryId" id="2" type="int64" />
    </sbe:message>

    <!-- Deliveries that the application could not process: requeued with a higher count, or dead-lettered at once -->
    <sbe:message name="FailDeliveries" id="39" sinceVersion="19">
        <field name="consumer" id="1" type="uint32" />
        <field name="deadLetter" id="2" type="uint8" />
        <!-- 1: the consumer has ended without saying which of them its application has received -->
        <field name="lost" id="4" type="uint8" />
        <!-- 1: the client has released them, and does not say whether its application has received them -->
        <field name="released" id="5" type="uint8" sinceVersion="28" />
        <group name="ranges" id="3" dimensionType="groupSizeEncoding">
            <field name="from" id="1" type="int64" />
            <field name="to" id="2" type="int64" />
        </group>
    </sbe:message>

    <!-- Asks the client to apply the acknowledgement timeout to a consumer whose oldest delivery stays in flight -->
    <sbe:message name="CheckAckTimeout" id="260" sinceVersion="25">
        <field name="consumer" id="1" type="uint32" />
        <field name="timeoutMs" id="2" type="int64" />
        <!-- 1: an XA branch of the session has timed out, so an idle consumer is suspended at once -->
        <field name="branchTimedOut" id="3" type="uint8" />
        <!-- 1: a move waits for the queue, and the timeout is for how long the session may wait in vain for another message -->
        <field name="recall" id="4" type="uint8" sinceVersion="26" />
    </sbe:message>

    <!-- Drops a consumer's credit and exclusive role, and requeues the deliveries that have yet to reach the client -->
    <sbe:message name="SuspendConsumer" id="261" sinceVersion="25">
        <field name="consumer" id="1" type="uint32" />
        <field name="firstUnreceivedId" id="2" type="int64" />
        <field name="nextDeliveryId" id="3" type="int64" />
        <!-- 1: the response to a Recall, after which the consumer keeps an exclusive queue and its groups -->
        <field name="recalled" id="4" type="uint8" sinceVersion="28" />
        <!-- 1: the application may still work on the last acknowledged message, whose group therefore waits for the next credit -->
        <field name="working" id="5" type="uint8" sinceVersion="28" />
    </sbe:message>

    <!-- Asks for all prefetched deliveries if one up to this id is among them. With 0, it asks for the next demand instead -->
    <sbe:message name="Recall" id="265" sinceVersion="28">
        <field name="consumer" id="1" type="uint32" />
        <field name="deliveryId" id="2" type="int64" />
    </sbe:message>

    <sbe:message name="ReportDemand" id="266" sinceVersion="28">
        <field name="consumer" id="1" type="uint32" />
        <field name="demand" id="2" type="Demand" />
        <!-- The report is out of date if the broker has made this delivery -->
        <field name="nextDeliveryId" id="3" type="int64" />
    </sbe:message>
    <sbe:message name="StartFetch" id="273" sinceVersion="28">
        <field name="consumer" id="1" type="uint32" />
        <!-- How many messages of a backlog the client needs at first; 0 for all that its credit allows -->
        <field name="firstRation" id="2" type="uint16" />
        <!-- The list is out of date if the broker has made this delivery -->
        <field name="nextDeliveryId" id="3" type="int64" />
        <group name="cached" id="4" dimensionType="groupSizeEncoding">
            <field name="messageNumber" id="1" type="int64" />
        </group>
    </sbe:message>

    <!-- Asks for the client's turn to work on an isolated message, or gives it back -->
    <sbe:message name="RequestIsolation" id="277" sinceVersion="28">
        <field name="ended" id="1" type="uint8" />
    </sbe:message>

    <sbe:message name="IsolationGranted" id="278" sinceVersion="28" />

    <!-- The message group on which the application works, although it has acknowledged the message -->
    <sbe:message name="KeepGroup" id="310" sinceVersion="31">
        <field name="consumer" id="1" type="uint32" />
        <!-- The GroupHash of its id; 0 for none -->
        <field name="groupHash" id="2" type="int64" />
    </sbe:message>

    <!-- Deliveries that the application has not acknowledged in time: requeued like failed ones -->
    <sbe:message name="TimeOutDeliveries" id="262" sinceVersion="25">
        <field name="request" id="1" type="uint32" />
        <field name="consumer" id="2" type="uint32" />
        <field name="recalled" id="4" type="uint8" sinceVersion="26" />
        <group name="ranges" id="3" dimensionType="groupSizeEncoding">
            <field name="from" id="1" type="int64" />
            <field name="to" id="2" type="int64" />
        </group>
    </sbe:message>

    <!-- The client id to which the subscription names of the following frames belong -->
    <sbe:message name="SubscriptionScope" id="44" sinceVersion="19">
        <data name="clientId" id="1" type="shortText" />
    </sbe:message>

    <!-- The socket of a gateway's client has ended. Its remaining sends follow -->
    <sbe:message name="ClientGone" id="263" sinceVersion="26" />

    <!-- Finds the kind of a destination if that is NONE, and with sends = 1 checks that the client may send to it -->
    <sbe:message name="CheckDestination" id="42" sinceVersion="19">
        <field name="request" id="1" type="uint32" />
        <field name="destinationKind" id="2" type="DestinationKind" />
        <field name="sends" id="3" type="uint8" />
        <data name="destination" id="4" type="shortText" />
    </sbe:message>

    <sbe:message name="DestinationChecked" id="43" sinceVersion="19">
        <field name="request" id="1" type="uint32" />
        <field name="destinationKind" id="2" type="DestinationKind" />
    </sbe:message>

    <!-- Browsing -->
    <sbe:message name="Browse" id="31">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
        <field name="messages" id="3" type="uint16" />
        <field name="priority" id="4" type="uint8" />
        <field name="bytes" id="5" type="uint32" />
        <field name="lastMessage" id="6" type="int64" />
        <field name="afterMessage" id="7" type="int64" />
        <data name="queue" id="8" type="shortText" />
        <data name="selector" id="9" type="shortText" />
    </sbe:message>
    <sbe:message name="Browsed" id="32">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
        <field name="deliveryCount" id="3" type="uint16" />
        <field name="flags" id="4" type="DeliveryFlags" />
        <field name="messageNumber" id="5" type="int64" />
        <field name="checksum" id="7" type="checksum" sinceVersion="13" />
        <data name="message" id="6" type="data" />
    </sbe:message>
    <sbe:message name="BrowseResponse" id="33">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
        <field name="complete" id="3" type="uint8" />
        <field name="priority" id="4" type="uint8" />
        <field name="lastMessage" id="5" type="int64" />
        <field name="afterMessage" id="6" type="int64" />
        <field name="confined" id="7" type="uint8" sinceVersion="23" />
    </sbe:message>

    <!-- XA branches -->
    <sbe:message name="StartBranch" id="50">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
        <field name="part" id="3" type="uint32" />
        <field name="start" id="4" type="BranchStart" />
        <field name="timeoutMs" id="5" type="int64" />
        <field name="formatId" id="6" type="int32" />
        <field name="firstProducerId" id="9" type="int64" sinceVersion="20" />
        <field name="firstPart" id="10" type="uint32" sinceVersion="20" />
        <!-- In a replay, that of the response to the part's start; otherwise 0 -->
        <field name="backupGeneration" id="11" type="int64" sinceVersion="25" />
        <data name="globalId" id="7" type="shortText" />
        <data name="qualifier" id="8" type="shortText" />
    </sbe:message>
    <sbe:message name="EndBranch" id="51">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
        <field name="part" id="3" type="uint32" />
        <field name="end" id="4" type="BranchEnd" />
        <field name="doomed" id="5" type="uint8" />
        <field name="sendCount" id="6" type="uint32" />
        <field name="formatId" id="7" type="int32" />
        <field name="uncounted" id="11" type="uint8" sinceVersion="25" />
        <group name="ranges" id="8" dimensionType="groupSizeEncoding">
            <field name="consumer" id="1" type="uint32" />
            <field name="from" id="2" type="int64" />
            <field name="to" id="3" type="int64" />
        </group>
        <data name="globalId" id="9" type="shortText" />
        <data name="qualifier" id="10" type="shortText" />
    </sbe:message>
    <sbe:message name="CompleteBranch" id="52">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
        <field name="verb" id="3" type="BranchVerb" />
        <field name="parts" id="4" type="uint32" />
        <field name="formatId" id="5" type="int32" />
        <field name="shards" id="8" type="shardSet" sinceVersion="17" />
        <field name="firstProducerId" id="9" type="int64" sinceVersion="20" />
        <field name="firstPart" id="10" type="uint32" sinceVersion="20" />
        <field name="uncounted" id="11" type="uint8" sinceVersion="25" />
        <!-- 1: a COMMIT publishes the sends, and leaves the branch prepared with the messages that it has consumed -->
        <field name="sendsOnly" id="12" type="uint8" sinceVersion="25" />
        <data name="globalId" id="6" type="shortText" />
        <data name="qualifier" id="7" type="shortText" />
    </sbe:message>
    <!-- The client begins the first phase of a branch on several shards, which may wait for another of them -->
    <sbe:message name="BranchPreparing" id="264" sinceVersion="26">
        <field name="formatId" id="1" type="int32" />
        <data name="globalId" id="2" type="shortText" />
        <data name="qualifier" id="3" type="shortText" />
    </sbe:message>
    <!-- Asks for a BranchAge of each unprepared branch in which an ended part of the session has consumed -->
    <sbe:message name="CheckBranchAges" id="275" sinceVersion="28">
        <field name="session" id="1" type="uint32" />
    </sbe:message>
    <sbe:message name="BranchAge" id="276" sinceVersion="28">
        <field name="session" id="1" type="uint32" />
        <!-- The time since the first check on this link, without the time in which the branch's thread has waited for a broker -->
        <field name="ageMs" id="2" type="int64" />
        <field name="formatId" id="3" type="int32" />
        <data name="globalId" id="4" type="shortText" />
        <data name="qualifier" id="5" type="shortText" />
    </sbe:message>
    <sbe:message name="BranchResponse" id="53">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
        <field name="code" id="3" type="int32" />
        <field name="backupGeneration" id="5" type="int64" sinceVersion="25" />
        <data name="text" id="4" type="shortText" />
    </sbe:message>
    <sbe:message name="ListBranches" id="54">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
        <field name="all" id="3" type="uint8" />
    </sbe:message>
    <sbe:message name="BranchesListed" id="55">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
        <group name="branches" id="3" dimensionType="groupSizeEncoding">
            <field name="state" id="1" type="BranchState" />
            <field name="startedMs" id="2" type="int64" />
            <field name="preparedMs" id="3" type="int64" />
            <field name="timeoutMs" id="4" type="int64" />
            <field name="sent" id="5" type="uint32" />
            <field name="consumed" id="6" type="uint32" />
            <field name="connectionIdHigh" id="7" type="int64" />
            <field name="connectionIdLow" id="8" type="int64" />
            <field name="formatId" id="9" type="int32" />
            <!-- 1: a COMMIT with sendsOnly has published its sends -->
            <field name="committing" id="13" type="uint8" sinceVersion="25" />
            <data name="globalId" id="10" type="shortText" />
            <data name="qualifier" id="11" type="shortText" />
            <data name="clientId" id="12" type="shortText" />
        </group>
    </sbe:message>

    <!-- Temporary destinations -->
    <sbe:message name="CreateTemporary" id="40">
        <field name="request" id="1" type="uint32" />
        <field name="destinationKind" id="2" type="DestinationKind" />
        <data name="destination" id="3" type="shortText" />
    </sbe:message>
    <sbe:message name="DeleteTemporary" id="41">
        <field name="request" id="1" type="uint32" />
        <field name="destinationKind" id="2" type="DestinationKind" />
        <data name="destination" id="3" type="shortText" />
    </sbe:message>

    <!-- Connection consumers -->
    <sbe:message name="Load" id="60">
        <field name="request" id="1" type="uint32" />
        <field name="source" id="2" type="uint32" />
        <field name="session" id="3" type="uint32" />
        <field name="consumer" id="4" type="uint32" />
        <group name="deliveries" id="5" dimensionType="groupSizeEncoding">
            <field name="deliveryId" id="1" type="int64" />
        </group>
    </sbe:message>

    <!-- In place of a handshake -->
    <sbe:message name="QueryLeadership" id="300" sinceVersion="30" />
    <sbe:message name="Leadership" id="301" sinceVersion="30">
        <!-- 0: the broker is of no cluster, or that has no id yet -->
        <field name="clusterId" id="1" type="int64" />
        <field name="term" id="2" type="int64" />
    </sbe:message>

    <!-- Authentication: SCRAM-SHA-256, before Hello -->
    <sbe:message name="Authenticate" id="70">
        <field name="magic" id="1" type="uint32" />
        <field name="protocolVersion" id="2" type="uint16" />
        <data name="clientFirst" id="3" type="shortText" />
    </sbe:message>
    <sbe:message name="Challenge" id="71">
        <data name="serverFirst" id="1" type="shortText" />
    </sbe:message>
    <sbe:message name="Proof" id="72">
        <data name="clientFinal" id="1" type="shortText" />
    </sbe:message>
    <sbe:message name="Authenticated" id="73">
        <data name="serverFinal" id="1" type="shortText" />
    </sbe:message>

    <!-- Administration -->
    <sbe:message name="ListDestinations" id="74">
        <field name="request" id="1" type="uint32" />
        <field name="kind" id="2" type="DestinationKind" />
        <field name="afterKind" id="3" type="DestinationKind" />
        <field name="maxRows" id="4" type="uint16" />
        <data name="afterName" id="5" type="shortText" />
        <data name="pattern" id="6" type="shortText" />
    </sbe:message>
    <sbe:message name="ListSubscriptions" id="75">
        <field name="request" id="1" type="uint32" />
        <field name="maxRows" id="2" type="uint16" />
        <data name="topic" id="3" type="shortText" />
        <data name="afterClientId" id="4" type="shortText" />
        <data name="afterName" id="5" type="shortText" />
    </sbe:message>
    <sbe:message name="DestinationsListed" id="76">
        <field name="request" id="1" type="uint32" />
        <field name="complete" id="2" type="uint8" />
        <group name="rows" id="3" dimensionType="groupSizeEncoding">
            <field name="kind" id="1" type="DestinationKind" />
            <field name="messages" id="2" type="int64" />
            <field name="inFlight" id="3" type="int64" />
            <field name="delayed" id="4" type="int64" />
            <field name="bytes" id="5" type="int64" />
            <field name="consumers" id="6" type="uint32" />
            <field name="subscriptions" id="7" type="uint32" />
            <data name="name" id="8" type="shortText" />
            <data name="clientId" id="9" type="shortText" />
        </group>
        <group name="properties" id="4" dimensionType="groupSizeEncoding">
            <field name="row" id="1" type="uint16" />
            <data name="key" id="2" type="shortText" />
            <data name="value" id="3" type="shortText" />
        </group>
    </sbe:message>
    <sbe:message name="CreateDestination" id="77">
        <field name="request" id="1" type="uint32" />
        <field name="kind" id="2" type="DestinationKind" />
        <data name="name" id="3" type="shortText" />
    </sbe:message>
    <sbe:message name="DeleteDestination" id="78">
        <field name="request" id="1" type="uint32" />
        <field name="kind" id="2" type="DestinationKind" />
        <field name="force" id="3" type="uint8" />
        <data name="name" id="4" type="shortText" />
    </sbe:message>
    <sbe:message name="PurgeMessages" id="79">
        <field name="request" id="1" type="uint32" />
        <field name="maxMessages" id="2" type="uint16" />
        <field name="priority" id="3" type="uint8" />
        <field name="lastMessage" id="4" type="int64" />
        <field name="afterMessage" id="5" type="int64" />
        <field name="force" id="8" type="uint8" />
        <data name="queue" id="6" type="shortText" />
        <data name="selector" id="7" type="shortText" />
    </sbe:message>
    <sbe:message name="MoveMessages" id="80">
        <field name="request" id="1" type="uint32" />
        <field name="maxMessages" id="2" type="uint16" />
        <field name="priority" id="3" type="uint8" />
        <field name="lastMessage" id="4" type="int64" />
        <field name="afterMessage" id="5" type="int64" />
        <!-- Selects the messages that belong on this shard of the target; 255 moves all within the receiving shard -->
        <field name="targetShard" id="9" type="uint8" sinceVersion="28" />
        <data name="queue" id="6" type="shortText" />
        <data name="selector" id="7" type="shortText" />
        <data name="target" id="8" type="shortText" />
        <!-- With a subscription, the target is a topic, and only that durable subscription gets the messages -->
        <data name="clientId" id="10" type="shortText" sinceVersion="31" />
        <data name="subscription" id="11" type="shortText" sinceVersion="31" />
    </sbe:message>
    <sbe:message name="MessagesHandled" id="81">
        <field name="request" id="1" type="uint32" />
        <field name="complete" id="2" type="uint8" />
        <field name="priority" id="3" type="uint8" />
        <field name="count" id="4" type="int64" />
        <field name="lastMessage" id="5" type="int64" />
        <field name="afterMessage" id="6" type="int64" />
        <field name="passedOver" id="7" type="int64" />
    </sbe:message>

    <sbe:message name="SetProperties" id="90">
        <field name="request" id="1" type="uint32" />
        <field name="kind" id="2" type="DestinationKind" />
        <field name="create" id="3" type="uint8" />
        <!-- Unless 0, the request fails if the destination has a tombstone of this time or later -->
        <field name="unchangedSinceMs" id="6" type="int64" sinceVersion="25" />
        <group name="changes" id="4" dimensionType="groupSizeEncoding">
            <field name="takenBack" id="1" type="uint8" />
            <data name="key" id="2" type="shortText" />
            <data name="value" id="3" type="shortText" />
        </group>
        <data name="name" id="5" type="shortText" />
    </sbe:message>

    <sbe:message name="Reload" id="93" sinceVersion="9">
        <field name="request" id="1" type="uint32" />
    </sbe:message>

    <sbe:message name="StepDown" id="104" sinceVersion="14">
        <field name="request" id="1" type="uint32" />
        <field name="term" id="2" type="int64" />
    </sbe:message>

    <sbe:message name="ChangeMembers" id="105" sinceVersion="27">
        <field name="request" id="1" type="uint32" />
        <field name="membershipVersion" id="2" type="int64" />
        <!-- as in cluster.members; empty to cancel -->
        <data name="target" id="3" type="shortText" />
    </sbe:message>

    <!-- Backup: a snapshot is the log from start to end, which the broker keeps while the client reads it -->
    <sbe:message name="BeginBackup" id="150" sinceVersion="15">
        <field name="request" id="1" type="uint32" />
        <!-- 1: send nothing to other clients until EndBackupHold -->
        <field name="hold" id="2" type="uint8" sinceVersion="17" />
    </sbe:message>
    <sbe:message name="BackupBegun" id="151" sinceVersion="15">
        <field name="request" id="1" type="uint32" />
        <field name="snapshot" id="2" type="int64" />
        <field name="clustered" id="3" type="uint8" />
        <field name="origin" id="4" type="int64" />
        <field name="start" id="5" type="int64" />
        <field name="end" id="6" type="int64" />
        <field name="timeMs" id="7" type="int64" />
    </sbe:message>
    <sbe:message name="ReadBackup" id="152" sinceVersion="15">
        <field name="request" id="1" type="uint32" />
        <field name="snapshot" id="2" type="int64" />
        <field name="position" id="3" type="int64" />
        <field name="maxLength" id="4" type="int32" />
        <field name="digest" id="5" type="uint8" />
    </sbe:message>
    <sbe:message name="BackupRead" id="153" sinceVersion="15">
        <field name="request" id="1" type="uint32" />
        <field name="recordsEnd" id="2" type="int64" />
        <field name="nextSegment" id="3" type="int64" />
        <data name="content" id="4" type="data" />
    </sbe:message>
    <sbe:message name="EndBackup" id="154" sinceVersion="15">
        <field name="request" id="1" type="uint32" />
        <field name="snapshot" id="2" type="int64" />
    </sbe:message>
    <sbe:message name="BackupCompleted" id="155" sinceVersion="16">
        <field name="request" id="1" type="uint32" />
        <field name="timeMs" id="2" type="int64" />
    </sbe:message>
    <sbe:message name="EndBackupHold" id="156" sinceVersion="17">
        <field name="request" id="1" type="uint32" />
        <field name="snapshot" id="2" type="int64" />
    </sbe:message>

    <!-- Cuts: the marks up to which the standbys of all shards form a consistent state -->
    <sbe:message name="TakeCut" id="280" sinceVersion="27">
        <field name="request" id="1" type="uint32" />
        <field name="step" id="2" type="CutStep" />
        <field name="token" id="4" type="int64" />
        <data name="cut" id="3" type="shortText" />
    </sbe:message>
    <sbe:message name="CutTaken" id="281" sinceVersion="27">
        <field name="request" id="1" type="uint32" />
        <field name="incarnation" id="2" type="int64" />
        <field name="lastSequence" id="3" type="int64" />
        <field name="spooledSequence" id="4" type="int64" />
        <field name="ready" id="5" type="uint8" />
        <field name="needed" id="6" type="uint8" />
        <data name="cut" id="7" type="data" />
    </sbe:message>
    <sbe:message name="CutToken" id="282" sinceVersion="27">
        <field name="token" id="1" type="int64" />
    </sbe:message>
    <sbe:message name="ShardsPromoted" id="283" sinceVersion="27">
        <data name="promotion" id="1" type="shortText" />
    </sbe:message>

    <!-- Reports: each row has one cell per column -->
    <sbe:message name="Inspect" id="91" sinceVersion="9">
        <field name="request" id="1" type="uint32" />
        <field name="maxRows" id="2" type="uint16" />
        <field name="after" id="3" type="int64" />
        <data name="report" id="4" type="shortText" />
        <data name="about" id="5" type="shortText" />
    </sbe:message>
    <sbe:message name="Inspected" id="92" sinceVersion="9">
        <field name="request" id="1" type="uint32" />
        <field name="complete" id="2" type="uint8" />
        <field name="next" id="3" type="int64" />
        <group name="columns" id="4" dimensionType="groupSizeEncoding">
            <field name="kind" id="1" type="ValueKind" />
            <data name="name" id="2" type="shortText" />
        </group>
        <group name="cells" id="5" dimensionType="groupSizeEncoding">
            <field name="number" id="1" type="int64" />
            <data name="text" id="2" type="shortText" />
        </group>
    </sbe:message>

    <sbe:message name="CloseConnection" id="94" sinceVersion="9">
        <field name="request" id="1" type="uint32" />
        <data name="connection" id="2" type="shortText" />
    </sbe:message>

    <!-- Replays retained messages into a queue. The response is MessagesHandled, with the replay number as lastMessage -->
    <sbe:message name="ReplayMessages" id="95" sinceVersion="10">
        <field name="request" id="1" type="uint32" />
        <field name="kind" id="2" type="DestinationKind" />
        <field name="replay" id="3" type="int64" />
        <field name="afterMessage" id="4" type="int64" />
        <field name="fromMs" id="5" type="int64" />
        <field name="toMs" id="6" type="int64" />
        <field name="forget" id="10" type="uint8" sinceVersion="12" />
        <data name="source" id="7" type="shortText" />
        <data name="selector" id="8" type="shortText" />
        <data name="target" id="9" type="shortText" />
        <data name="name" id="11" type="shortText" sinceVersion="12" />
    </sbe:message>

    <!-- Searches the log for a message id, in one destination or, if the name is empty, in all destinations of the kind.
         The response is MessagesHandled, with the message number as lastMessage -->
    <sbe:message name="LocateMessage" id="96" sinceVersion="11">
        <field name="request" id="1" type="uint32" />
        <field name="kind" id="2" type="DestinationKind" />
        <field name="afterMessage" id="3" type="int64" />
        <data name="destination" id="4" type="shortText" />
        <data name="messageId" id="5" type="shortText" />
    </sbe:message>
    <!-- Moves a durable subscription to another position; from is a start position, as in OpenConsumer -->
    <sbe:message name="SeekSubscription" id="97" sinceVersion="11">
        <field name="request" id="1" type="uint32" />
        <field name="from" id="2" type="int64" />
        <data name="clientId" id="3" type="shortText" />
        <data name="subscription" id="4" type="shortText" />
    </sbe:message>

    <!-- Changes the delivery time of delayed messages: dueMs 0 makes them ready, and a negative value removes them.
         The response is MessagesHandled -->
    <sbe:message name="RescheduleMessages" id="98" sinceVersion="11">
        <field name="request" id="1" type="uint32" />
        <field name="maxMessages" id="2" type="uint16" />
        <field name="priority" id="3" type="uint8" />
        <field name="lastMessage" id="4" type="int64" />
        <field name="afterMessage" id="5" type="int64" />
        <field name="dueMs" id="6" type="int64" />
        <data name="queue" id="7" type="shortText" />
        <data name="selector" id="8" type="shortText" />
    </sbe:message>

    <!-- Schedules: the broker sends a message to a destination on a cron schedule -->
    <sbe:message name="CreateSchedule" id="102" sinceVersion="11">
        <field name="request" id="1" type="uint32" />
        <field name="kind" id="2" type="DestinationKind" />
        <group name="properties" id="3" dimensionType="groupSizeEncoding">
            <data name="key" id="1" type="shortText" />
            <data name="value" id="2" type="shortText" />
        </group>
        <data name="name" id="4" type="shortText" />
        <data name="cron" id="5" type="shortText" />
        <data name="zone" id="6" type="shortText" />
        <data name="destination" id="7" type="shortText" />
        <data name="body" id="8" type="data" />
    </sbe:message>
    <sbe:message name="DeleteSchedule" id="103" sinceVersion="11">
        <field name="request" id="1" type="uint32" />
        <data name="name" id="2" type="shortText" />
    </sbe:message>
    <sbe:message name="BrowseSubscription" id="170" sinceVersion="15">
        <field name="request" id="1" type="uint32" />
        <field name="session" id="2" type="uint32" />
        <field name="messages" id="3" type="uint16" />
        <field name="priority" id="4" type="uint8" />
        <field name="bytes" id="5" type="uint32" />
        <field name="lastMessage" id="6" type="int64" />
        <field name="afterMessage" id="7" type="int64" />
        <data name="clientId" id="8" type="shortText" />
        <data name="subscription" id="9" type="shortText" />
        <data name="selector" id="10" type="shortText" />
    </sbe:message>
    <sbe:message name="PurgeSubscription" id="171" sinceVersion="15">
        <field name="request" id="1" type="uint32" />
        <field name="maxMessages" id="2" type="uint16" />
        <field name="priority" id="3" type="uint8" />
        <field name="all" id="4" type="uint8" />
        <field name="lastMessage" id="5" type="int64" />
        <field name="afterMessage" id="6" type="int64" />
        <data name="clientId" id="7" type="shortText" />
        <data name="subscription" id="8" type="shortText" />
        <data name="selector" id="9" type="shortText" />
    </sbe:message>
    <sbe:message name="DeleteSubscription" id="172" sinceVersion="15">
        <field name="request" id="1" type="uint32" />
        <field name="force" id="2" type="uint8" />
        <data name="clientId" id="3" type="shortText" />
        <data name="subscription" id="4" type="shortText" />
    </sbe:message>

    <!-- Shards. The map is text; see ShardMap -->
    <sbe:message name="ShardMapChanged" id="210" sinceVersion="17">
        <field name="shard" id="1" type="uint8" />
        <data name="text" id="2" type="shortText" />
    </sbe:message>
    <sbe:message name="ShardMapApplied" id="211" sinceVersion="17">
        <field name="mapVersion" id="1" type="int64" />
    </sbe:message>
    <sbe:message name="SetShardMap" id="212" sinceVersion="17">
        <field name="request" id="1" type="uint32" />
        <field name="shard" id="2" type="uint8" />
        <data name="text" id="3" type="shortText" />
    </sbe:message>
    <!-- Gives shard 0 the drain or cancel that the deployment is to finish, and raises the version of its map. -->
    <sbe:message name="SetShardTask" id="245" sinceVersion="25">
        <field name="request" id="1" type="uint32" />
        <field name="mapVersion" id="2" type="int64" />
        <data name="text" id="3" type="shortText" />
    </sbe:message>
    <!-- From one shard to another, through any client that routes -->
    <sbe:message name="ResolveBranch" id="213" sinceVersion="17">
        <field name="step" id="1" type="ResolutionStep" />
        <field name="to" id="2" type="uint8" />
        <field name="from" id="3" type="shardSet" />
        <field name="formatId" id="4" type="int32" />
        <data name="globalId" id="5" type="shortText" />
        <data name="qualifier" id="6" type="shortText" />
    </sbe:message>
    <!-- From one shard to another, through a client that routes: a user has created a partitioned destination or, if the kind is NONE,
         has sent to such destinations. -->
    <sbe:message name="ShareUse" id="287" sinceVersion="28">
        <field name="to" id="1" type="uint8" />
        <field name="kind" id="2" type="DestinationKind" />
        <field name="sentBytes" id="3" type="int64" />
        <data name="name" id="4" type="shortText" />
        <data name="creator" id="5" type="shortText" />
    </sbe:message>
    <!-- The target of a move asks a source about an overdue hold, or the source responds. A client passes it on. -->
    <sbe:message name="ResolveHold" id="291" sinceVersion="28">
        <field name="to" id="1" type="uint8" />
        <field name="from" id="2" type="uint8" />
        <field name="mapVersion" id="3" type="int64" />
        <field name="generation" id="4" type="int64" />
        <field name="sessions" id="5" type="int64" />
        <data name="keys" id="6" type="data" />
    </sbe:message>
    <!-- Begins or ends the reconciliation of a shard that was restored alone. -->
    <sbe:message name="ReconcileShard" id="225" sinceVersion="24">
        <field name="request" id="1" type="uint32" />
        <field name="shard" id="2" type="uint8" />
        <field name="end" id="3" type="uint8" />
        <data name="text" id="4" type="shortText" />
    </sbe:message>
    <sbe:message name="CreateSubscription" id="214" sinceVersion="17">
        <field name="request" id="1" type="uint32" />
        <field name="shared" id="2" type="uint8" />
        <field name="noLocal" id="3" type="uint8" />
        <!-- If positive, the request replaces the subscription that has this useStamp in the report shardDefinitions -->
        <field name="replacedStamp" id="8" type="int64" sinceVersion="26" />
        <!-- 1: no call has confirmed the definition that is replaced, so its messages may be dropped -->
        <field name="unconfirmed" id="9" type="uint8" sinceVersion="26" />
        <data name="clientId" id="4" type="shortText" />
        <data name="subscription" id="5" type="shortText" />
        <data name="topic" id="6" type="shortText" />
        <data name="selector" id="7" type="shortText" />
    </sbe:message>
    <sbe:message name="TakeBacklog" id="230" sinceVersion="24">
        <field name="request" id="1" type="uint32" />
        <field name="scope" id="2" type="HandoverScope" />
        <field name="targets" id="3" type="shardSet" />
        <field name="mapVersion" id="4" type="int64" />
        <field name="lastMessage" id="5" type="int64" />
        <field name="transfer" id="6" type="int64" />
        <field name="outcome" id="7" type="TransferOutcome" />
        <field name="received" id="8" type="int32" />
        <data name="reason" id="9" type="shortText" />
    </sbe:message>
    <sbe:message name="BacklogTaken" id="231" sinceVersion="24">
        <field name="request" id="1" type="uint32" />
        <field name="complete" id="2" type="uint8" />
        <field name="fragment" id="3" type="TransferFragmentHeader" />
        <data name="content" id="4" type="data" />
        <data name="blocker" id="5" type="shortText" />
    </sbe:message>
    <sbe:message name="PutBacklog" id="232" sinceVersion="24">
        <field name="request" id="1" type="uint32" />
        <field name="expected" id="2" type="int64" />
        <field name="fragment" id="3" type="TransferFragmentHeader" />
        <data name="content" id="4" type="data" />
    </sbe:message>
    <sbe:message name="BacklogPut" id="233" sinceVersion="24">
        <field name="request" id="1" type="uint32" />
        <field name="transfer" id="2" type="int64" />
        <field name="outcome" id="3" type="TransferOutcome" />
        <field name="received" id="4" type="int32" />
        <data name="reason" id="5" type="shortText" />
    </sbe:message>
    <!-- No frame: messages of one queue or durable subscription, a schedule, or duplicate ids of one destination, for another shard -->
    <sbe:message name="BacklogTransfer" id="234" sinceVersion="24">
        <field name="scope" id="1" type="HandoverScope" />
        <field name="kind" id="2" type="DestinationKind" />
        <group name="entries" id="3" dimensionType="groupSizeEncoding">
            <field name="dueMs" id="1" type="int64" />
            <field name="deliveryCount" id="2" type="uint16" />
            <field name="checksum" id="3" type="checksum" />
            <!-- 1 if the first of those deliveries does not count towards maxDeliveries -->
            <field name="firstUncounted" id="5" type="uint8" sinceVersion="28" />
            <data name="message" id="4" type="data" />
        </group>
        <group name="schedules" id="4" dimensionType="groupSizeEncoding">
            <field name="lastDueMs" id="1" type="int64" />
            <group name="properties" id="2" dimensionType="groupSizeEncoding">
                <data name="key" id="1" type="shortText" />
                <data name="value" id="2" type="shortText" />
            </group>
            <data name="name" id="3" type="shortText" />
            <data name="cron" id="4" type="shortText" />
            <data name="zone" id="5" type="shortText" />
            <data name="body" id="6" type="data" />
        </group>
        <data name="destination" id="5" type="shortText" />
        <data name="clientId" id="6" type="shortText" />
        <data name="subscription" id="7" type="shortText" />
        <data name="duplicateIds" id="8" type="data" />
        <!-- The ids that the source's open transactions send with keys that move to the target -->
        <data name="undecidedIds" id="9" type="data" sinceVersion="28" />
    </sbe:message>

    <!-- The message: encoded once by the producing client, stored and delivered as these bytes -->
    <sbe:message name="Message" id="100">
        <field name="flags" id="1" type="MessageFlags" />
        <field name="priority" id="2" type="uint8" />
        <field name="bodyKind" id="3" type="BodyKind" />
        <field name="destinationKind" id="4" type="DestinationKind" />
        <field name="replyToKind" id="5" type="DestinationKind" />
        <field name="timestampMs" id="6" type="int64" />
        <field name="expirationMs" id="7" type="int64" />
        <field name="deliveryTimeMs" id="8" type="int64" />
        <data name="destination" id="9" type="shortText" />
        <data name="messageId" id="10" type="shortText" />
        <data name="correlationId" id="11" type="shortText" />
        <data name="jmsType" id="12" type="shortText" />
        <data name="replyTo" id="13" type="shortText" />
        <data name="properties" id="14" type="data" />
        <data name="body" id="15" type="data" />
    </sbe:message>
    <!-- Named values: the properties of a message, the body of a map message, and (without names) of a stream message -->
    <sbe:message name="Values" id="101">
        <group name="entries" id="1" dimensionType="groupSizeEncoding">
            <field name="kind" id="1" type="ValueKind" />
            <field name="bits" id="2" type="int64" />
            <data name="name" id="3" type="shortText" />
            <data name="content" id="4" type="data" />
        </group>
    </sbe:message>
</sbe:messageSchema>
