<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- What the journal holds: what became true. The template id is the record's type. A field is only ever added at the end
     of a block, with sinceVersion; an id is never used again. A new effect or field is written only when EffectsFormat
     allows its version. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="io.epona.broker.effects" id="17777" version="8" semanticVersion="1.0" byteOrder="littleEndian" description="Epona effect records">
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
        <type name="checksum" primitiveType="int32" presence="optional" nullValue="0" sinceVersion="7" />
        <enum name="Kind" encodingType="uint8">
            <validValue name="QUEUE">1</validValue>
            <validValue name="TOPIC">2</validValue>
        </enum>
        <enum name="BranchOutcome" encodingType="uint8">
            <validValue name="COMMITTED">1</validValue>
            <validValue name="ROLLED_BACK">2</validValue>
            <validValue name="HEURISTICALLY_COMMITTED">3</validValue>
            <validValue name="HEURISTICALLY_ROLLED_BACK">4</validValue>
        </enum>
    </types>

    <!-- A queue or topic exists. -->
    <sbe:message name="DestinationCreated" id="1">
        <field name="destination" id="1" type="uint32" />
        <field name="kind" id="2" type="Kind" />
        <data name="name" id="3" type="shortText" />
    </sbe:message>
    <!-- A durable subscription exists; its queue has a number from the same range as destinations. -->
    <sbe:message name="SubscriptionCreated" id="2">
        <field name="queue" id="1" type="uint32" />
        <field name="topic" id="2" type="uint32" />
        <field name="shared" id="6" type="uint8" />
        <field name="noLocal" id="7" type="uint8" />
        <data name="clientId" id="3" type="shortText" />
        <data name="name" id="4" type="shortText" />
        <data name="selector" id="5" type="shortText" />
    </sbe:message>
    <sbe:message name="SubscriptionDeleted" id="3">
        <field name="queue" id="1" type="uint32" />
    </sbe:message>
    <!-- A message is in the queues of its targets. A spilled one is not persistent: a restart skips it. -->
    <sbe:message name="MessageAdded" id="4">
        <field name="number" id="1" type="int64" />
        <field name="producerId" id="2" type="int64" />
        <field name="sequence" id="3" type="int64" />
        <field name="spilled" id="4" type="uint8" />
        <field name="checksum" id="7" type="checksum" sinceVersion="7" />
        <group name="targets" id="5" dimensionType="groupSizeEncoding">
            <field name="queue" id="1" type="uint32" />
        </group>
        <data name="message" id="6" type="data" />
    </sbe:message>
    <!-- Messages are no longer in a queue: acknowledged or expired. -->
    <sbe:message name="MessagesRemoved" id="5">
        <field name="queue" id="1" type="uint32" />
        <group name="numbers" id="2" dimensionType="groupSizeEncoding">
            <field name="number" id="1" type="int64" />
        </group>
    </sbe:message>
    <!-- The group of records that this one ends is a transaction. -->
    <sbe:message name="TransactionCommitted" id="6">
        <field name="producerId" id="1" type="int64" />
        <field name="sequence" id="2" type="int64" />
    </sbe:message>
    <!-- A send or commit was refused, and stays refused however often it is repeated. -->
    <sbe:message name="SequenceRejected" id="7">
        <field name="producerId" id="1" type="int64" />
        <field name="sequence" id="2" type="int64" />
        <field name="code" id="3" type="uint16" />
    </sbe:message>
    <!-- A producer will not resume: its last sequence need not be known any longer. -->
    <sbe:message name="ProducerForgotten" id="8">
        <field name="producerId" id="1" type="int64" />
    </sbe:message>
    <!-- A connection consumes from a queue: after a crash it may hold messages, so nobody else gets them at once. -->
    <sbe:message name="ConsumersAttached" id="9">
        <field name="connectionIdHigh" id="1" type="int64" />
        <field name="connectionIdLow" id="2" type="int64" />
        <field name="queue" id="3" type="uint32" />
    </sbe:message>
    <sbe:message name="ConsumersDetached" id="10">
        <field name="connectionIdHigh" id="1" type="int64" />
        <field name="connectionIdLow" id="2" type="int64" />
        <field name="queue" id="3" type="uint32" />
    </sbe:message>
    <!-- Reclaim has copied a message to the end of the log: this is where it is from now on. The targets are the queues that
         still have it. -->
    <sbe:message name="MessageRelocated" id="11">
        <field name="number" id="1" type="int64" />
        <field name="spilled" id="2" type="uint8" />
        <field name="checksum" id="5" type="checksum" sinceVersion="7" />
        <group name="targets" id="3" dimensionType="groupSizeEncoding">
            <field name="queue" id="1" type="uint32" />
            <field name="deliveryCount" id="2" type="uint16" />
            <field name="dueMs" id="3" type="int64" />
        </group>
        <data name="message" id="4" type="data" />
    </sbe:message>
    <!-- Reclaim is about to drop the records that would tell: numbers up to these are not to be given again. -->
    <sbe:message name="NumbersGiven" id="12">
        <field name="lastMessage" id="1" type="int64" />
        <field name="lastDestination" id="2" type="uint32" />
    </sbe:message>
    <!-- Likewise: this is the last sequence of a producer. -->
    <sbe:message name="ProducerAdvanced" id="13">
        <field name="producerId" id="1" type="int64" />
        <field name="sequence" id="2" type="int64" />
    </sbe:message>
    <!-- In a checkpoint only: a run of messages of one priority in a queue, packed as the manual's page on it says. -->
    <sbe:message name="MessagesIndexed" id="14">
        <field name="queue" id="1" type="uint32" />
        <field name="priority" id="2" type="uint8" />
        <field name="count" id="3" type="uint16" />
        <data name="entries" id="4" type="data" />
    </sbe:message>
    <!-- Messages that were delivered from a queue are in it again, some of them for later. -->
    <sbe:message name="MessagesReturned" id="15">
        <field name="queue" id="1" type="uint32" />
        <group name="messages" id="2" dimensionType="groupSizeEncoding">
            <field name="number" id="1" type="int64" />
            <field name="deliveryCount" id="2" type="uint16" />
            <field name="dueMs" id="3" type="int64" />
        </group>
    </sbe:message>
    <!-- A large transaction in progress has sent a message, which nobody sees yet. Transactions have numbers from the same
         range as messages; a message has one from that range when the transaction is committed, and until then its place among
         those of the transaction. Said again when the message is copied to the end of the log. -->
    <sbe:message name="PendingAdded" id="16">
        <field name="transaction" id="1" type="int64" />
        <field name="place" id="2" type="int64" />
        <field name="destination" id="3" type="uint32" />
        <field name="spilled" id="4" type="uint8" />
        <field name="checksum" id="6" type="checksum" sinceVersion="7" />
        <data name="message" id="5" type="data" />
    </sbe:message>
    <!-- In a checkpoint only: a run of messages of one priority that a large transaction has sent to a destination, packed as
         those of a queue. -->
    <sbe:message name="PendingIndexed" id="17">
        <field name="transaction" id="1" type="int64" />
        <field name="destination" id="2" type="uint32" />
        <field name="priority" id="3" type="uint8" />
        <field name="count" id="4" type="uint16" />
        <data name="entries" id="5" type="data" />
    </sbe:message>
    <!-- A large transaction takes effect: its messages are in the queues of their destinations, and their numbers are their
         places in the transaction plus the shift. One of which this is never said has no effect. -->
    <sbe:message name="PendingCommitted" id="18">
        <field name="transaction" id="1" type="int64" />
        <field name="shift" id="2" type="int64" />
        <group name="routes" id="3" dimensionType="groupSizeEncoding">
            <field name="destination" id="1" type="uint32" />
            <field name="queue" id="2" type="uint32" />
        </group>
    </sbe:message>
    <!-- A queue or topic is no more, nor is anything in it. Its number is not given again. -->
    <sbe:message name="DestinationDeleted" id="20">
        <field name="destination" id="1" type="uint32" />
    </sbe:message>

    <!-- Branches of distributed transactions. What a branch has sent and consumed comes before the effect that says that it
         is prepared, in the same group; a branch has a number from the same range as messages. -->
    <sbe:message name="BranchSent" id="30">
        <field name="branch" id="1" type="int64" />
        <field name="checksum" id="3" type="checksum" sinceVersion="7" />
        <data name="message" id="2" type="data" />
    </sbe:message>
    <!-- Messages of a queue are locked by a branch. -->
    <sbe:message name="BranchAcknowledged" id="31">
        <field name="branch" id="1" type="int64" />
        <field name="queue" id="2" type="uint32" />
        <group name="numbers" id="3" dimensionType="groupSizeEncoding">
            <field name="number" id="1" type="int64" />
        </group>
    </sbe:message>
    <!-- A branch is prepared: what it has done takes effect or not, as its transaction manager decides. -->
    <sbe:message name="BranchPrepared" id="32">
        <field name="branch" id="1" type="int64" />
        <field name="startedMs" id="2" type="int64" />
        <field name="preparedMs" id="3" type="int64" />
        <field name="connectionIdHigh" id="4" type="int64" />
        <field name="connectionIdLow" id="5" type="int64" />
        <field name="formatId" id="6" type="int32" />
        <group name="producers" id="7" dimensionType="groupSizeEncoding">
            <field name="producerId" id="1" type="int64" />
        </group>
        <data name="globalId" id="8" type="shortText" />
        <data name="qualifier" id="9" type="shortText" />
        <data name="clientId" id="10" type="shortText" />
    </sbe:message>
    <!-- A branch has ended; if it took effect, the messages added and removed in the same group are its work. -->
    <sbe:message name="BranchCompleted" id="33">
        <field name="outcome" id="1" type="BranchOutcome" />
        <field name="completedMs" id="2" type="int64" />
        <field name="formatId" id="3" type="int32" />
        <data name="globalId" id="4" type="shortText" />
        <data name="qualifier" id="5" type="shortText" />
    </sbe:message>
    <!-- Nobody will ask for the outcome of a branch any more. -->
    <sbe:message name="BranchForgotten" id="34">
        <field name="formatId" id="1" type="int32" />
        <data name="globalId" id="2" type="shortText" />
        <data name="qualifier" id="3" type="shortText" />
    </sbe:message>
    <!-- A large transaction is part of a branch that is prepared; in the group that says so. -->
    <sbe:message name="BranchPending" id="35">
        <field name="branch" id="1" type="int64" />
        <field name="transaction" id="2" type="int64" />
    </sbe:message>
    <!-- A destination has these properties, which count more than the policy for its name, and no others. -->
    <sbe:message name="PropertiesSet" id="45">
        <field name="destination" id="1" type="uint32" />
        <group name="properties" id="2" dimensionType="groupSizeEncoding">
            <data name="key" id="1" type="shortText" />
            <data name="value" id="2" type="shortText" />
        </group>
    </sbe:message>
    <!-- A schedule exists: a message goes to a destination whenever a cron line says so. It is also a producer with its number,
         whose sequences are the due times, in milliseconds since 1970, that have had their messages. -->
    <sbe:message name="ScheduleCreated" id="46">
        <field name="schedule" id="1" type="int64" />
        <field name="kind" id="2" type="Kind" />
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
    <sbe:message name="ScheduleDeleted" id="47">
        <field name="schedule" id="1" type="int64" />
    </sbe:message>
    <!-- The nodes of a cluster have agreed on all that comes before this and behind the one before it. -->
    <sbe:message name="BatchAgreed" id="50">
        <field name="term" id="1" type="int64" />
        <field name="sequence" id="2" type="int64" />
        <field name="logPosition" id="3" type="int64" />
        <field name="clusterId" id="4" type="int64" sinceVersion="8" />
        <field name="hash" id="5" type="int64" sinceVersion="8" />
    </sbe:message>
    <!-- The first record of a batch in the Raft log; never in a journal. -->
    <sbe:message name="BatchLinked" id="52" sinceVersion="8">
        <field name="clusterId" id="1" type="int64" />
        <field name="previousHash" id="2" type="int64" />
        <field name="checksum" id="3" type="int32" />
    </sbe:message>
    <!-- Effects of this version may follow. A release that does not know this effect refuses the journal. -->
    <sbe:message name="FormatActivated" id="51" sinceVersion="7">
        <field name="effectsVersion" id="1" type="uint16" />
    </sbe:message>
    <!-- The segments that end at or before this position were dropped on purpose. Each node of a cluster writes its own. -->
    <sbe:message name="SegmentsDropped" id="55" sinceVersion="7">
        <field name="position" id="1" type="int64" />
    </sbe:message>
    <!-- For readers of history: messages were rescheduled to these due times (0: at once), or cancelled (-1). -->
    <sbe:message name="HistoryRescheduled" id="60" sinceVersion="7">
        <group name="messages" id="1" dimensionType="groupSizeEncoding">
            <field name="number" id="1" type="int64" />
            <field name="dueMs" id="2" type="int64" />
        </group>
    </sbe:message>
    <!-- For readers of history: messages to this name with numbers up to this one belong to a deleted destination. -->
    <sbe:message name="HistoryDeleted" id="61" sinceVersion="7">
        <field name="lastMessage" id="1" type="int64" />
        <field name="kind" id="2" type="Kind" />
        <data name="name" id="3" type="shortText" />
    </sbe:message>
    <!-- For readers of history: a large transaction has delivered messages with numbers up to this one to these destinations. -->
    <sbe:message name="HistoryCommitted" id="62" sinceVersion="7">
        <field name="transaction" id="1" type="int64" />
        <field name="lastMessage" id="2" type="int64" />
        <group name="destinations" id="3" dimensionType="groupSizeEncoding">
            <field name="destination" id="1" type="uint32" />
        </group>
    </sbe:message>
</sbe:messageSchema>
