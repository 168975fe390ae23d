<?xml version="1.0" encoding="UTF-8" standalone="yes"?>
<!-- The effects: the state changes that the journal records. The template id is the record's type. A field is only ever
     added at the end of a block, with sinceVersion; an id is never reused. A new effect or field is written only when
     EffectsSchemaVersions allows its version. -->
<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="io.epona.broker.effects" id="17777" version="25" semanticVersion="1.0" byteOrder="littleEndian" description="Epona effect records">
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
        <!-- One bit for each shard of a cross-shard transaction, of which the lowest is its coordinator; 0 for any other -->
        <type name="shardSet" primitiveType="int32" presence="optional" nullValue="0" sinceVersion="12" />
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
        <!-- 0: declared, 1: created on first use, 2: the same, and a consumer has asked for auto-delete -->
        <field name="origin" id="4" type="uint8" sinceVersion="18" />
        <data name="name" id="3" type="shortText" />
        <!-- The user against whose quota it counts; empty: nobody -->
        <data name="creator" id="5" type="shortText" sinceVersion="20" />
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
        <data name="creator" id="8" type="shortText" sinceVersion="20" />
    </sbe:message>
    <sbe:message name="SubscriptionDeleted" id="3">
        <field name="queue" id="1" type="uint32" />
    </sbe:message>
    <!-- A message was added to its target queues. A spilled message is not persistent: recovery skips it. -->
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
    <!-- Persistent messages with consecutive numbers and, unless the sequence is 0, consecutive sequences. It stands for a
         MessageAdded of each or, if relocated, for a MessageRelocated of each, undelivered and due as sent. -->
    <sbe:message name="MessageBatch" id="21" sinceVersion="10">
        <!-- CRC-32C from the next field up to the first entry -->
        <field name="headerChecksum" id="1" type="int32" />
        <field name="number" id="2" type="int64" />
        <field name="producerId" id="3" type="int64" />
        <field name="sequence" id="4" type="int64" />
        <field name="relocated" id="5" type="uint8" />
        <group name="targets" id="6" dimensionType="groupSizeEncoding">
            <field name="queue" id="1" type="uint32" />
        </group>
        <group name="entries" id="7" dimensionType="groupSizeEncoding">
            <field name="checksum" id="1" type="int32" />
            <!-- The offset in messages at which this one ends -->
            <field name="end" id="2" type="uint16" />
            <!-- Bit i is set if target i has the message; checksum is XORed with it. If every target has every message, the
                 entries end before this field, whatever the version. -->
            <field name="selection" id="3" type="int32" sinceVersion="16" />
        </group>
        <data name="messages" id="8" type="data" />
    </sbe:message>
    <!-- Messages are no longer in a queue: acknowledged or expired. -->
    <sbe:message name="MessagesRemoved" id="5">
        <field name="queue" id="1" type="uint32" />
        <group name="numbers" id="2" dimensionType="groupSizeEncoding">
            <field name="number" id="1" type="int64" />
        </group>
    </sbe:message>
    <!-- Ends a group of records that is a transaction. -->
    <sbe:message name="TransactionCommitted" id="6">
        <field name="producerId" id="1" type="int64" />
        <field name="sequence" id="2" type="int64" />
    </sbe:message>
    <!-- A send or commit was rejected; every retry is rejected too. -->
    <sbe:message name="SequenceRejected" id="7">
        <field name="producerId" id="1" type="int64" />
        <field name="sequence" id="2" type="int64" />
        <field name="code" id="3" type="uint16" />
        <field name="earlierCount" id="4" type="uint16" sinceVersion="17" />
    </sbe:message>
    <!-- A producer will not resume, so its last sequence is no longer needed. -->
    <sbe:message name="ProducerForgotten" id="8">
        <field name="producerId" id="1" type="int64" />
    </sbe:message>
    <!-- A connection consumes from a queue. After a crash it may hold unacknowledged messages, so they are not
         redelivered to others immediately. -->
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
    <!-- Compaction copied a message to the end of the log, which is its new position. The targets are the queues that
         still contain it. -->
    <sbe:message name="MessageRelocated" id="11">
        <field name="number" id="1" type="int64" />
        <field name="spilled" id="2" type="uint8" />
        <field name="checksum" id="5" type="checksum" sinceVersion="7" />
        <group name="targets" id="3" dimensionType="groupSizeEncoding">
            <field name="queue" id="1" type="uint32" />
            <field name="deliveryCount" id="2" type="uint16" />
            <field name="dueMs" id="3" type="int64" />
            <!-- 1 if the first of those deliveries does not count towards maxDeliveries -->
            <field name="firstUncounted" id="4" type="uint8" sinceVersion="22" />
        </group>
        <data name="message" id="4" type="data" />
    </sbe:message>
    <!-- The highest numbers assigned, which must not be reused. Written before compaction drops the records that show
         them. -->
    <sbe:message name="NumbersGiven" id="12">
        <field name="lastMessage" id="1" type="int64" />
        <field name="lastDestination" id="2" type="uint32" />
        <!-- The highest message number in microseconds; 0 if the record does not say -->
        <field name="lastCoarseMessage" id="3" type="int64" sinceVersion="16" />
    </sbe:message>
    <!-- The last sequence of a producer. Written before compaction drops the record that shows it. -->
    <sbe:message name="ProducerAdvanced" id="13">
        <field name="producerId" id="1" type="int64" />
        <field name="sequence" id="2" type="int64" />
    </sbe:message>
    <!-- Checkpoint only: a chunk of a queue's messages of one priority, packed as the manual describes. -->
    <sbe:message name="MessagesIndexed" id="14">
        <field name="queue" id="1" type="uint32" />
        <field name="priority" id="2" type="uint8" />
        <field name="count" id="3" type="uint16" />
        <!-- A summary of the entries, so that recovery need not decode them. -->
        <field name="firstNumber" id="5" type="int64" sinceVersion="11" />
        <field name="lastNumber" id="6" type="int64" sinceVersion="11" />
        <field name="lowestPosition" id="7" type="int64" sinceVersion="11" />
        <field name="highestPosition" id="8" type="int64" sinceVersion="11" />
        <field name="retainedBytes" id="9" type="int64" sinceVersion="11" />
        <field name="messageBytes" id="10" type="int64" sinceVersion="11" />
        <field name="grouped" id="11" type="uint8" sinceVersion="11" />
        <field name="earliestExpirationMs" id="12" type="int64" sinceVersion="11" />
        <field name="delayedCount" id="13" type="uint16" sinceVersion="11" />
        <field name="earliestDueMs" id="14" type="int64" sinceVersion="11" />
        <field name="latestDueMs" id="15" type="int64" sinceVersion="11" />
        <field name="redelivery" id="16" type="uint8" sinceVersion="11" />
        <data name="entries" id="4" type="data" />
    </sbe:message>
    <!-- Delivered messages were requeued, possibly with a delay. -->
    <sbe:message name="MessagesReturned" id="15">
        <field name="queue" id="1" type="uint32" />
        <group name="messages" id="2" dimensionType="groupSizeEncoding">
            <field name="number" id="1" type="int64" />
            <field name="deliveryCount" id="2" type="uint16" />
            <field name="dueMs" id="3" type="int64" />
            <!-- 1 if the first of those deliveries does not count towards maxDeliveries -->
            <field name="firstUncounted" id="4" type="uint8" sinceVersion="22" />
        </group>
    </sbe:message>
    <!-- An open large transaction sent a message, which is not visible yet. Transactions are numbered from the same
         range as messages. A message gets its number at commit; until then, "place" is its ordinal within the
         transaction. Repeated when compaction copies the message. -->
    <sbe:message name="PendingAdded" id="16">
        <field name="transaction" id="1" type="int64" />
        <field name="place" id="2" type="int64" />
        <field name="destination" id="3" type="uint32" />
        <field name="spilled" id="4" type="uint8" />
        <field name="checksum" id="6" type="checksum" sinceVersion="7" />
        <data name="message" id="5" type="data" />
    </sbe:message>
    <!-- Checkpoint only: a chunk of messages of one priority that a large transaction sent to a destination, packed
         like a queue's. -->
    <sbe:message name="PendingIndexed" id="17">
        <field name="transaction" id="1" type="int64" />
        <field name="destination" id="2" type="uint32" />
        <field name="priority" id="3" type="uint8" />
        <field name="count" id="4" type="uint16" />
        <data name="entries" id="5" type="data" />
    </sbe:message>
    <!-- A large transaction was committed: its messages are in their destinations' queues, and each one's number is its
         ordinal plus the shift. A transaction without this record has no effect. -->
    <sbe:message name="PendingCommitted" id="18">
        <field name="transaction" id="1" type="int64" />
        <field name="shift" id="2" type="int64" />
        <group name="routes" id="3" dimensionType="groupSizeEncoding">
            <field name="destination" id="1" type="uint32" />
            <field name="queue" id="2" type="uint32" />
        </group>
    </sbe:message>
    <!-- A queue or topic was deleted with its messages. Its number is not reused. -->
    <sbe:message name="DestinationDeleted" id="20">
        <field name="destination" id="1" type="uint32" />
    </sbe:message>

    <!-- XA branches. The records of what a branch sent and consumed precede its BranchPrepared, in the same group.
         Branches are numbered from the same range as messages. -->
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
    <!-- A branch is prepared: its transaction manager decides whether it commits. -->
    <sbe:message name="BranchPrepared" id="32">
        <field name="branch" id="1" type="int64" />
        <field name="startedMs" id="2" type="int64" />
        <field name="preparedMs" id="3" type="int64" />
        <field name="connectionIdHigh" id="4" type="int64" />
        <field name="connectionIdLow" id="5" type="int64" />
        <field name="formatId" id="6" type="int32" />
        <field name="shards" id="11" type="shardSet" sinceVersion="12" />
        <!-- 1: its transaction manager has committed it, and its sends are published -->
        <field name="committing" id="12" type="uint8" sinceVersion="20" />
        <group name="producers" id="7" dimensionType="groupSizeEncoding">
            <field name="producerId" id="1" type="int64" />
        </group>
        <data name="globalId" id="8" type="shortText" />
        <data name="qualifier" id="9" type="shortText" />
        <data name="clientId" id="10" type="shortText" />
        <!-- The users of its sessions, as lines "user NAME" -->
        <data name="access" id="13" type="shortText" sinceVersion="25" />
    </sbe:message>
    <!-- A branch was completed. If it committed, the messages added and removed in the same group are its work. -->
    <sbe:message name="BranchCompleted" id="33">
        <field name="outcome" id="1" type="BranchOutcome" />
        <field name="completedMs" id="2" type="int64" />
        <field name="formatId" id="3" type="int32" />
        <!-- Set while other shards may still ask for the outcome, which must be kept until then. -->
        <field name="shards" id="6" type="shardSet" sinceVersion="12" />
        <data name="globalId" id="4" type="shortText" />
        <data name="qualifier" id="5" type="shortText" />
        <!-- Of a heuristic outcome: the branch's users, and the permissions that its work took, one in each line -->
        <data name="access" id="7" type="shortText" sinceVersion="25" />
    </sbe:message>
    <!-- The outcome of a branch is no longer needed. -->
    <sbe:message name="BranchForgotten" id="34">
        <field name="formatId" id="1" type="int32" />
        <data name="globalId" id="2" type="shortText" />
        <data name="qualifier" id="3" type="shortText" />
    </sbe:message>
    <!-- A large transaction belongs to a prepared branch; in the group of its BranchPrepared. -->
    <sbe:message name="BranchPending" id="35">
        <field name="branch" id="1" type="int64" />
        <field name="transaction" id="2" type="int64" />
    </sbe:message>
    <!-- The complete set of a destination's properties, which override the policy for its name. -->
    <sbe:message name="PropertiesSet" id="45">
        <field name="destination" id="1" type="uint32" />
        <group name="properties" id="2" dimensionType="groupSizeEncoding">
            <data name="key" id="1" type="shortText" />
            <data name="value" id="2" type="shortText" />
        </group>
    </sbe:message>
    <!-- A schedule exists, which sends a message to a destination according to a cron expression. It is also a producer
         with the same number, whose sequences are the due times, in Unix milliseconds, of the messages sent. -->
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
    <!-- The broker is this shard of the deployment that the map describes. -->
    <sbe:message name="ShardMapSet" id="48" sinceVersion="12">
        <field name="shard" id="1" type="uint8" />
        <!-- The time of the backup from which this shard alone was restored, until it is reconciled; otherwise 0. -->
        <field name="restoredFromMs" id="3" type="int64" sinceVersion="19" />
        <!-- Changes with the first backup in each incarnation of the broker; 1 or less before any. -->
        <field name="backupEpoch" id="4" type="int64" sinceVersion="20" />
        <data name="text" id="2" type="shortText" />
    </sbe:message>
    <!-- On shard 0: the drain or cancel that the deployment is to finish; empty for none. -->
    <sbe:message name="ShardTaskSet" id="103" sinceVersion="20">
        <data name="text" id="1" type="shortText" />
    </sbe:message>
    <!-- The transfer that this shard is handing to another; 0 for none. The scope is the wire's HandoverScope. For a schedule, the only
         message has its number; for duplicate ids, there is none. -->
    <sbe:message name="HandoverTaken" id="90" sinceVersion="19">
        <field name="batch" id="1" type="int64" />
        <field name="mapVersion" id="2" type="int64" />
        <field name="destination" id="3" type="uint32" />
        <field name="target" id="4" type="uint8" />
        <field name="scope" id="5" type="uint8" />
        <group name="messages" id="6" dimensionType="groupSizeEncoding">
            <field name="number" id="1" type="int64" />
            <field name="dueMs" id="2" type="int64" />
        </group>
    </sbe:message>
    <!-- The message numbers that this shard has reserved for a move, and the last transfer that it has received from each shard. -->
    <sbe:message name="HandoverReceived" id="91" sinceVersion="19">
        <field name="expected" id="1" type="int64" />
        <field name="mapVersion" id="2" type="int64" />
        <field name="after" id="3" type="int64" />
        <field name="lastFree" id="4" type="int64" />
        <field name="last" id="5" type="int64" />
        <group name="sources" id="6" dimensionType="groupSizeEncoding">
            <field name="mapVersion" id="1" type="int64" />
            <field name="batch" id="2" type="int64" />
            <field name="shard" id="3" type="uint8" />
            <field name="stored" id="4" type="uint8" />
        </group>
        <!-- A line for each move whose delay is spared from expiry and eviction: Unix time of its fence, destinations -->
        <data name="sparedMoves" id="7" type="shortText" sinceVersion="22" />
    </sbe:message>
    <!-- A destination's duplicate window has these ids, with consecutive ordinals from first, and none below start. -->
    <sbe:message name="DuplicateIdsAdded" id="49" sinceVersion="13">
        <field name="start" id="1" type="int64" />
        <field name="first" id="2" type="int64" />
        <field name="destination" id="3" type="uint32" />
        <group name="ids" id="4" dimensionType="groupSizeEncoding">
            <field name="high" id="1" type="int64" />
            <field name="low" id="2" type="int64" />
        </group>
    </sbe:message>
    <!-- The cluster has committed all records between the previous BatchAgreed and this one. -->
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
    <!-- Effects of this version may follow. A release that does not know this effect rejects the journal. -->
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
    <!-- A destination retains messages. Its history is complete after the start, and its messages up to countedUpTo have
         these sizes, by ranges of message numbers. -->
    <sbe:message name="HistoryRetained" id="70" sinceVersion="9">
        <field name="destination" id="1" type="uint32" />
        <field name="kind" id="2" type="Kind" />
        <field name="start" id="3" type="int64" />
        <field name="countedUpTo" id="4" type="int64" />
        <group name="extents" id="5" dimensionType="groupSizeEncoding">
            <field name="first" id="1" type="int64" />
            <field name="last" id="2" type="int64" />
            <field name="bytes" id="3" type="int64" />
        </group>
        <data name="name" id="6" type="shortText" />
    </sbe:message>
    <!-- A run: all of a destination's history with numbers above after, up to last. It replaces earlier runs in that range. -->
    <sbe:message name="HistoryArchived" id="71" sinceVersion="9">
        <field name="destination" id="1" type="uint32" />
        <field name="after" id="2" type="int64" />
        <field name="last" id="3" type="int64" />
        <group name="messages" id="4" dimensionType="groupSizeEncoding">
            <field name="number" id="1" type="int64" />
            <field name="dueMs" id="2" type="int64" />
            <field name="checksum" id="3" type="int32" />
            <data name="message" id="4" type="data" />
        </group>
    </sbe:message>
    <!-- Destinations no longer retain their messages up to these numbers, or any messages (-1). -->
    <sbe:message name="HistoryTruncated" id="72" sinceVersion="9">
        <group name="destinations" id="1" dimensionType="groupSizeEncoding">
            <field name="destination" id="1" type="uint32" />
            <field name="start" id="2" type="int64" />
        </group>
    </sbe:message>
    <!-- Checkpoint only: the positions of a destination's runs. -->
    <sbe:message name="HistoryIndexed" id="73" sinceVersion="9">
        <field name="destination" id="1" type="uint32" />
        <group name="runs" id="2" dimensionType="groupSizeEncoding">
            <field name="after" id="1" type="int64" />
            <field name="last" id="2" type="int64" />
            <field name="position" id="3" type="int64" />
            <field name="bytes" id="4" type="int32" />
        </group>
    </sbe:message>
    <!-- A chunk of an external body. All chunks but the last have chunkLength bytes. Repeated when compaction copies it. -->
    <sbe:message name="BodyChunkAdded" id="80" sinceVersion="15">
        <field name="body" id="1" type="int64" />
        <field name="bodyLength" id="2" type="int32" />
        <field name="chunkLength" id="3" type="int32" />
        <field name="index" id="4" type="int32" />
        <field name="damaged" id="5" type="uint8" />
        <data name="content" id="6" type="data" />
    </sbe:message>
    <!-- A message has an external body. In a large transaction, the number is the message's ordinal. -->
    <sbe:message name="BodyReferenced" id="81" sinceVersion="15">
        <field name="body" id="1" type="int64" />
        <field name="transaction" id="2" type="int64" />
        <field name="number" id="3" type="int64" />
        <field name="priority" id="4" type="uint8" />
        <field name="history" id="5" type="uint8" />
        <field name="kind" id="6" type="Kind" />
        <data name="name" id="7" type="shortText" />
    </sbe:message>
    <!-- No message needs an external body any more. -->
    <sbe:message name="BodyDeleted" id="82" sinceVersion="15">
        <field name="body" id="1" type="int64" />
    </sbe:message>
    <!-- Checkpoint only: the positions of an external body's chunks, 0 for one that is missing. -->
    <sbe:message name="BodyIndexed" id="83" sinceVersion="15">
        <field name="body" id="1" type="int64" />
        <field name="bodyLength" id="2" type="int32" />
        <field name="chunkLength" id="3" type="int32" />
        <field name="damaged" id="4" type="uint8" />
        <group name="chunks" id="5" dimensionType="groupSizeEncoding">
            <field name="position" id="1" type="int64" />
        </group>
    </sbe:message>
    <!-- The last deletion or redefinition of a queue, topic or durable subscription that was meant for all shards. -->
    <sbe:message name="DefinitionChanged" id="95" sinceVersion="19">
        <field name="timeUs" id="1" type="int64" />
        <!-- 0: queue, 1: topic, 2: durable subscription -->
        <field name="subject" id="2" type="uint8" />
        <!-- 0: properties set, 1: deleted, 2: deleted with its messages -->
        <field name="change" id="3" type="uint8" />
        <data name="clientId" id="4" type="shortText" />
        <data name="name" id="5" type="shortText" />
    </sbe:message>
    <!-- This site's role and epoch. It is not shipped to the other site. -->
    <sbe:message name="SiteStateSet" id="110" sinceVersion="21">
        <field name="deploymentId" id="1" type="int64" />
        <field name="siteId" id="2" type="int64" />
        <field name="epoch" id="3" type="int64" />
        <field name="primarySiteId" id="4" type="int64" />
        <field name="startedMs" id="5" type="int64" />
        <field name="forcedMs" id="6" type="int64" />
        <field name="forcedSequence" id="7" type="int64" />
        <field name="forcedRunId" id="8" type="int64" />
        <field name="restorableSequence" id="9" type="int64" />
        <field name="role" id="10" type="uint8" />
    </sbe:message>
    <!-- A point in the log that both sites, and all their nodes, know by the same sequence. Only a checkpoint sets the position. -->
    <sbe:message name="SiteMarked" id="111" sinceVersion="21">
        <field name="sequence" id="1" type="int64" />
        <field name="runId" id="2" type="int64" />
        <field name="timeMs" id="3" type="int64" />
        <field name="droppedSequence" id="4" type="int64" />
        <field name="acknowledgedSequence" id="5" type="int64" />
        <field name="position" id="6" type="int64" />
        <field name="indexed" id="7" type="uint8" />
        <!-- The writer's number if it is one of several shards; otherwise -1 -->
        <field name="shard" id="8" type="int8" />
        <!-- Unless it is 0, the standby has been sent no mark with a higher sequence -->
        <field name="shippedSequence" id="9" type="int64" sinceVersion="22" />
    </sbe:message>
    <!-- On a shard's standby: a fragment of the shipped records up to a mark. Only a checkpoint sets the position. -->
    <sbe:message name="LogSpooled" id="112" sinceVersion="21">
        <field name="sequence" id="1" type="int64" />
        <field name="runId" id="2" type="int64" />
        <field name="position" id="3" type="int64" />
        <field name="shard" id="4" type="int8" />
        <data name="records" id="5" type="data" />
    </sbe:message>
    <!-- The cut up to which this site applies a shard's log, and the unfinished change of all shards' roles. -->
    <sbe:message name="ShardCutSet" id="113" sinceVersion="21">
        <field name="change" id="1" type="uint8" />
        <field name="sealedMs" id="4" type="int64" sinceVersion="22" />
        <field name="exposedMs" id="5" type="int64" sinceVersion="22" />
        <data name="cut" id="2" type="shortText" />
        <data name="promotion" id="3" type="shortText" />
        <data name="seal" id="6" type="shortText" sinceVersion="22" />
    </sbe:message>
    <!-- Of a queue's messages, only those in these ranges may have been delivered without a record of it. A queue without
         this effect has no such bound. With "flagged" set to 1, it lists the messages that are flagged as redelivered
         instead. The ranges are inclusive, and ascend by priority and number. -->
    <sbe:message name="DeliveryRangesSet" id="120" sinceVersion="23">
        <field name="queue" id="1" type="uint32" />
        <field name="flagged" id="2" type="uint8" />
        <group name="ranges" id="3" dimensionType="groupSizeEncoding">
            <field name="priority" id="1" type="uint8" />
            <field name="first" id="2" type="int64" />
            <field name="last" id="3" type="int64" />
        </group>
    </sbe:message>
    <!-- A random number that tells this broker from others. Replicas, standby sites and backups have the same. -->
    <sbe:message name="BrokerIdSet" id="130" sinceVersion="25">
        <field name="brokerId" id="1" type="int64" />
    </sbe:message>
</sbe:messageSchema>
