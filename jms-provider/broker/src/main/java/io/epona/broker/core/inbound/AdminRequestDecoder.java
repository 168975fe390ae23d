package io.epona.broker.core.inbound;

import io.epona.broker.admin.AdminRequest;
import io.epona.broker.admin.BrokerControlHandler;
import io.epona.broker.admin.BulkCursor;
import io.epona.broker.admin.BulkMessageOperations;
import io.epona.broker.admin.BulkRequest;
import io.epona.broker.admin.DestinationAdminHandler;
import io.epona.broker.admin.DestinationLister;
import io.epona.broker.admin.ReplayRequestHandler;
import io.epona.broker.admin.ReplayRequestHandler.ReplayParameters;
import io.epona.broker.admin.ScheduleRequestHandler;
import io.epona.broker.admin.ShardMapHandler;
import io.epona.broker.admin.SharedUseHandler;
import io.epona.broker.admin.SubscriptionAdminHandler;
import io.epona.broker.admin.SubscriptionSeekHandler;
import io.epona.broker.admin.backup.BackupRequestHandler;
import io.epona.broker.admin.report.ReportRequestHandler;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.ResponseSender;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.backup.BackupRange;
import io.epona.protocol.shard.SharedUse;
import io.epona.protocol.wire.BackupCompletedDecoder;
import io.epona.protocol.wire.BeginBackupDecoder;
import io.epona.protocol.wire.ChangeMembersDecoder;
import io.epona.protocol.wire.CloseConnectionDecoder;
import io.epona.protocol.wire.CreateDestinationDecoder;
import io.epona.protocol.wire.CreateScheduleDecoder;
import io.epona.protocol.wire.CreateSubscriptionDecoder;
import io.epona.protocol.wire.CutStep;
import io.epona.protocol.wire.CutTokenDecoder;
import io.epona.protocol.wire.DeleteDestinationDecoder;
import io.epona.protocol.wire.DeleteScheduleDecoder;
import io.epona.protocol.wire.DeleteSubscriptionDecoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.EndBackupDecoder;
import io.epona.protocol.wire.EndBackupHoldDecoder;
import io.epona.protocol.wire.InspectDecoder;
import io.epona.protocol.wire.ListDestinationsDecoder;
import io.epona.protocol.wire.ListSubscriptionsDecoder;
import io.epona.protocol.wire.LocateMessageDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MoveMessagesDecoder;
import io.epona.protocol.wire.PurgeMessagesDecoder;
import io.epona.protocol.wire.PurgeSubscriptionDecoder;
import io.epona.protocol.wire.PutBacklogDecoder;
import io.epona.protocol.wire.ReadBackupDecoder;
import io.epona.protocol.wire.ReconcileShardDecoder;
import io.epona.protocol.wire.ReloadDecoder;
import io.epona.protocol.wire.ReplayMessagesDecoder;
import io.epona.protocol.wire.RescheduleMessagesDecoder;
import io.epona.protocol.wire.ResolveHoldDecoder;
import io.epona.protocol.wire.SeekSubscriptionDecoder;
import io.epona.protocol.wire.SetPropertiesDecoder;
import io.epona.protocol.wire.SetShardMapDecoder;
import io.epona.protocol.wire.SetShardTaskDecoder;
import io.epona.protocol.wire.ShareUseDecoder;
import io.epona.protocol.wire.StepDownDecoder;
import io.epona.protocol.wire.TakeBacklogDecoder;
import io.epona.protocol.wire.TakeCutDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;

/**
 * Decodes administrative requests, and calls their handlers with plain values. A frame is decoded whole before its
 * handler runs, so a truncated one changes nothing. Variable-length fields must be read in the order of the schema.
 * Event loop only.
 */
public final class AdminRequestDecoder {
    private final ResponseSender responses;
    private final DestinationAdminHandler destinations;
    private final BulkMessageOperations bulkOperations;
    private final SubscriptionAdminHandler subscriptions;
    private final ReplayRequestHandler replays;
    private final SubscriptionSeekHandler seeks;
    private final ScheduleRequestHandler schedules;
    private final ReportRequestHandler reports;
    private final BrokerControlHandler control;
    private final BackupRequestHandler backups;
    private final ShardMapHandler shardMaps;
    private final SharedUseHandler sharedUses;
    private final HandoverRequestDecoder handover;

    public AdminRequestDecoder(
            ResponseSender responses,
            DestinationAdminHandler destinations,
            BulkMessageOperations bulkOperations,
            SubscriptionAdminHandler subscriptions,
            ReplayRequestHandler replays,
            SubscriptionSeekHandler seeks,
            ScheduleRequestHandler schedules,
            ReportRequestHandler reports,
            BrokerControlHandler control,
            BackupRequestHandler backups,
            ShardMapHandler shardMaps,
            SharedUseHandler sharedUses,
            HandoverRequestDecoder handover) {
        this.responses = responses;
        this.destinations = destinations;
        this.bulkOperations = bulkOperations;
        this.subscriptions = subscriptions;
        this.replays = replays;
        this.seeks = seeks;
        this.schedules = schedules;
        this.reports = reports;
        this.control = control;
        this.backups = backups;
        this.shardMaps = shardMaps;
        this.sharedUses = sharedUses;
        this.handover = handover;
    }

    /** @throws ProtocolViolationException if the frame is not an administrative request */
    void handle(BrokerConnection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
        switch (header.templateId()) {
            case ListDestinationsDecoder.TEMPLATE_ID ->
                decode(connection, new ListDestinationsDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ListSubscriptionsDecoder.TEMPLATE_ID ->
                decode(connection, new ListSubscriptionsDecoder().wrapAndApplyHeader(buffer, offset, header));
            case CreateDestinationDecoder.TEMPLATE_ID ->
                decode(connection, new CreateDestinationDecoder().wrapAndApplyHeader(buffer, offset, header));
            case DeleteDestinationDecoder.TEMPLATE_ID ->
                decode(connection, new DeleteDestinationDecoder().wrapAndApplyHeader(buffer, offset, header));
            case SetPropertiesDecoder.TEMPLATE_ID ->
                decode(connection, new SetPropertiesDecoder().wrapAndApplyHeader(buffer, offset, header));
            case PurgeMessagesDecoder.TEMPLATE_ID ->
                decode(connection, new PurgeMessagesDecoder().wrapAndApplyHeader(buffer, offset, header));
            case MoveMessagesDecoder.TEMPLATE_ID ->
                decode(connection, new MoveMessagesDecoder().wrapAndApplyHeader(buffer, offset, header));
            case RescheduleMessagesDecoder.TEMPLATE_ID ->
                decode(connection, new RescheduleMessagesDecoder().wrapAndApplyHeader(buffer, offset, header));
            case PurgeSubscriptionDecoder.TEMPLATE_ID ->
                decode(connection, new PurgeSubscriptionDecoder().wrapAndApplyHeader(buffer, offset, header));
            case DeleteSubscriptionDecoder.TEMPLATE_ID ->
                decode(connection, new DeleteSubscriptionDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ReplayMessagesDecoder.TEMPLATE_ID ->
                decode(connection, new ReplayMessagesDecoder().wrapAndApplyHeader(buffer, offset, header));
            case LocateMessageDecoder.TEMPLATE_ID ->
                decode(connection, new LocateMessageDecoder().wrapAndApplyHeader(buffer, offset, header));
            case SeekSubscriptionDecoder.TEMPLATE_ID ->
                decode(connection, new SeekSubscriptionDecoder().wrapAndApplyHeader(buffer, offset, header));
            case CreateScheduleDecoder.TEMPLATE_ID ->
                decode(connection, new CreateScheduleDecoder().wrapAndApplyHeader(buffer, offset, header));
            case DeleteScheduleDecoder.TEMPLATE_ID ->
                decode(connection, new DeleteScheduleDecoder().wrapAndApplyHeader(buffer, offset, header));
            case InspectDecoder.TEMPLATE_ID ->
                decode(connection, new InspectDecoder().wrapAndApplyHeader(buffer, offset, header));
            case CloseConnectionDecoder.TEMPLATE_ID ->
                decode(connection, new CloseConnectionDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ReloadDecoder.TEMPLATE_ID ->
                decode(connection, new ReloadDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ChangeMembersDecoder.TEMPLATE_ID ->
                decode(connection, new ChangeMembersDecoder().wrapAndApplyHeader(buffer, offset, header));
            case StepDownDecoder.TEMPLATE_ID ->
                decode(connection, new StepDownDecoder().wrapAndApplyHeader(buffer, offset, header));
            case BeginBackupDecoder.TEMPLATE_ID ->
                decode(connection, new BeginBackupDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ReadBackupDecoder.TEMPLATE_ID ->
                decode(connection, new ReadBackupDecoder().wrapAndApplyHeader(buffer, offset, header));
            case EndBackupDecoder.TEMPLATE_ID ->
                decode(connection, new EndBackupDecoder().wrapAndApplyHeader(buffer, offset, header));
            case EndBackupHoldDecoder.TEMPLATE_ID ->
                decode(connection, new EndBackupHoldDecoder().wrapAndApplyHeader(buffer, offset, header));
            case BackupCompletedDecoder.TEMPLATE_ID ->
                decode(connection, new BackupCompletedDecoder().wrapAndApplyHeader(buffer, offset, header));
            default -> handleShardRequest(connection, header, buffer, offset);
        }
    }

    private void handleShardRequest(
            BrokerConnection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset) {
        switch (header.templateId()) {
            case TakeBacklogDecoder.TEMPLATE_ID -> {
                TakeBacklogDecoder frame = new TakeBacklogDecoder().wrapAndApplyHeader(buffer, offset, header);
                run(connection, frame.request(), request -> handover.take(request, frame));
            }
            case PutBacklogDecoder.TEMPLATE_ID -> {
                PutBacklogDecoder frame = new PutBacklogDecoder().wrapAndApplyHeader(buffer, offset, header);
                run(connection, frame.request(), request -> handover.put(request, frame));
            }
            case ResolveHoldDecoder.TEMPLATE_ID ->
                handover.resolve(connection, new ResolveHoldDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ShareUseDecoder.TEMPLATE_ID ->
                sharedUses.apply(
                        connection.authorizer(),
                        SharedUse.decode(new ShareUseDecoder().wrapAndApplyHeader(buffer, offset, header)));
            case CutTokenDecoder.TEMPLATE_ID ->
                backups.cuts()
                        .onToken(new CutTokenDecoder()
                                .wrapAndApplyHeader(buffer, offset, header)
                                .token());
            case TakeCutDecoder.TEMPLATE_ID ->
                decode(connection, new TakeCutDecoder().wrapAndApplyHeader(buffer, offset, header));
            case SetShardMapDecoder.TEMPLATE_ID ->
                decode(connection, new SetShardMapDecoder().wrapAndApplyHeader(buffer, offset, header));
            case SetShardTaskDecoder.TEMPLATE_ID ->
                decode(connection, new SetShardTaskDecoder().wrapAndApplyHeader(buffer, offset, header));
            case ReconcileShardDecoder.TEMPLATE_ID ->
                decode(connection, new ReconcileShardDecoder().wrapAndApplyHeader(buffer, offset, header));
            case CreateSubscriptionDecoder.TEMPLATE_ID ->
                decode(connection, new CreateSubscriptionDecoder().wrapAndApplyHeader(buffer, offset, header));
            default ->
                throw new ProtocolViolationException(
                        ErrorCode.MALFORMED_FRAME, "unknown template: template=" + header.templateId());
        }
    }

    /** The call of a handler, which responds unless it throws. */
    private interface HandlerCall {
        void run(AdminRequest request) throws RequestRejectedException;
    }

    private void run(BrokerConnection connection, long number, HandlerCall call) {
        AdminRequest request = new AdminRequest(responses, connection, number);
        try {
            call.run(request);
        } catch (RequestRejectedException e) {
            request.reject(e);
        }
    }

    private static DestinationKind kind(Supplier<DestinationKind> field) {
        return EnumFieldDecoder.of(field, DestinationKind.NULL_VAL);
    }

    private void decode(BrokerConnection connection, ListDestinationsDecoder frame) {
        DestinationLister.Query query = new DestinationLister.Query(
                kind(frame::kind), kind(frame::afterKind), frame.maxRows(), frame.afterName(), frame.pattern());
        run(connection, frame.request(), request -> destinations.list(request, query));
    }

    private void decode(BrokerConnection connection, ListSubscriptionsDecoder frame) {
        String topic = frame.topic();
        SubscriptionKey after = new SubscriptionKey(frame.afterClientId(), frame.afterName());
        run(
                connection,
                frame.request(),
                request -> destinations.listSubscriptions(request, topic, after, frame.maxRows()));
    }

    private void decode(BrokerConnection connection, CreateDestinationDecoder frame) {
        run(connection, frame.request(), request -> destinations.create(request, kind(frame::kind), frame.name()));
    }

    private void decode(BrokerConnection connection, DeleteDestinationDecoder frame) {
        run(
                connection,
                frame.request(),
                request -> destinations.delete(request, kind(frame::kind), frame.name(), frame.force() != 0));
    }

    private void decode(BrokerConnection connection, SetPropertiesDecoder frame) {
        DestinationKind kind = kind(frame::kind);
        Map<String, String> changes = new HashMap<>();
        for (SetPropertiesDecoder.ChangesDecoder change : frame.changes()) {
            boolean isRemoved = change.takenBack() != 0;
            String key = change.key();
            String value = change.value();
            changes.put(key, isRemoved ? null : value);
        }
        long unchangedSinceMs = frame.unchangedSinceMs();
        String name = frame.name();
        run(connection, frame.request(), request -> {
            destinations.requireUnchanged(request, kind, name, unchangedSinceMs);
            destinations.setProperties(request, kind, name, frame.create() != 0, changes);
        });
    }

    private void decode(BrokerConnection connection, PurgeMessagesDecoder frame) {
        BulkCursor cursor = new BulkCursor(frame.lastMessage(), frame.priority(), frame.afterMessage());
        String queue = frame.queue();
        BulkRequest purge = BulkRequest.purge(frame.maxMessages(), cursor, frame.selector(), frame.force() == 1);
        run(connection, frame.request(), request -> bulkOperations.sweep(request, queue, purge));
    }

    private void decode(BrokerConnection connection, MoveMessagesDecoder frame) {
        BulkCursor cursor = new BulkCursor(frame.lastMessage(), frame.priority(), frame.afterMessage());
        String queue = frame.queue();
        String selector = frame.selector();
        String name = frame.target();
        String clientId = frame.clientId();
        String subscription = frame.subscription();
        QueueName target = subscription.isEmpty()
                ? QueueName.ofQueue(name)
                : QueueName.ofSubscription(name, clientId, subscription);
        BulkRequest move = BulkRequest.move(frame.maxMessages(), cursor, selector, target, frame.targetShard());
        run(connection, frame.request(), request -> bulkOperations.sweep(request, queue, move));
    }

    private void decode(BrokerConnection connection, RescheduleMessagesDecoder frame) {
        BulkCursor cursor = new BulkCursor(frame.lastMessage(), frame.priority(), frame.afterMessage());
        String queue = frame.queue();
        BulkRequest reschedule = BulkRequest.reschedule(frame.maxMessages(), cursor, frame.selector(), frame.dueMs());
        run(connection, frame.request(), request -> bulkOperations.sweep(request, queue, reschedule));
    }

    private void decode(BrokerConnection connection, PurgeSubscriptionDecoder frame) {
        BulkCursor cursor = new BulkCursor(frame.lastMessage(), frame.priority(), frame.afterMessage());
        SubscriptionKey key = new SubscriptionKey(frame.clientId(), frame.subscription());
        BulkRequest purge = BulkRequest.purge(frame.maxMessages(), cursor, frame.selector(), false);
        run(connection, frame.request(), request -> subscriptions.purge(request, key, purge, frame.all() != 0));
    }

    private void decode(BrokerConnection connection, DeleteSubscriptionDecoder frame) {
        SubscriptionKey key = new SubscriptionKey(frame.clientId(), frame.subscription());
        run(connection, frame.request(), request -> subscriptions.delete(request, key, frame.force() != 0));
    }

    private void decode(BrokerConnection connection, ReplayMessagesDecoder frame) {
        PermissionScope source = kind(frame::kind) == DestinationKind.TOPIC
                ? PermissionScope.topic(frame.source())
                : PermissionScope.queue(frame.source());
        ReplayParameters replay = new ReplayParameters(
                frame.replay(),
                frame.afterMessage(),
                frame.fromMs(),
                frame.toMs(),
                source,
                frame.selector(),
                frame.target());
        run(connection, frame.request(), request -> replays.replay(request, replay, frame.name(), frame.forget() == 1));
    }

    private void decode(BrokerConnection connection, LocateMessageDecoder frame) {
        run(
                connection,
                frame.request(),
                request -> seeks.locate(
                        request, kind(frame::kind), frame.destination(), frame.messageId(), frame.afterMessage()));
    }

    private void decode(BrokerConnection connection, SeekSubscriptionDecoder frame) {
        run(
                connection,
                frame.request(),
                request -> seeks.seek(request, frame.clientId(), frame.subscription(), frame.from()));
    }

    private void decode(BrokerConnection connection, CreateScheduleDecoder frame) {
        DestinationKind kind = kind(frame::kind);
        Map<String, String> properties = new TreeMap<>();
        for (CreateScheduleDecoder.PropertiesDecoder property : frame.properties()) {
            properties.put(property.key(), property.value());
        }
        ScheduleRequestHandler.Definition schedule = new ScheduleRequestHandler.Definition(
                kind, properties, frame.name(), frame.cron(), frame.zone(), frame.destination(), body(frame));
        run(connection, frame.request(), request -> schedules.create(request, schedule));
    }

    private static String body(CreateScheduleDecoder frame) {
        int length = frame.bodyLength();
        // Before allocating: a malformed frame may claim gigabytes.
        frame.buffer().boundsCheck(frame.limit() + CreateScheduleDecoder.bodyHeaderLength(), length);
        byte[] body = new byte[length];
        frame.getBody(body, 0, length);
        return new String(body, StandardCharsets.UTF_8);
    }

    private void decode(BrokerConnection connection, DeleteScheduleDecoder frame) {
        run(connection, frame.request(), request -> schedules.delete(request, frame.name()));
    }

    private void decode(BrokerConnection connection, InspectDecoder frame) {
        run(
                connection,
                frame.request(),
                request -> reports.inspect(request, frame.report(), frame.about(), frame.after(), frame.maxRows()));
    }

    private void decode(BrokerConnection connection, CloseConnectionDecoder frame) {
        run(connection, frame.request(), request -> control.closeConnection(request, frame.connection()));
    }

    private void decode(BrokerConnection connection, ReloadDecoder frame) {
        run(connection, frame.request(), control::reload);
    }

    private void decode(BrokerConnection connection, ChangeMembersDecoder frame) {
        run(
                connection,
                frame.request(),
                request -> control.changeMembers(request, frame.membershipVersion(), frame.target()));
    }

    private void decode(BrokerConnection connection, StepDownDecoder frame) {
        run(connection, frame.request(), request -> control.stepDown(request, frame.term()));
    }

    private void decode(BrokerConnection connection, BeginBackupDecoder frame) {
        boolean isHeld = frame.hold() == 1;
        run(connection, frame.request(), request -> request.check(() -> backups.begin(request, isHeld)));
    }

    private void decode(BrokerConnection connection, EndBackupHoldDecoder frame) {
        long snapshot = frame.snapshot();
        run(connection, frame.request(), request -> backups.endHold(request, snapshot));
    }

    private void decode(BrokerConnection connection, TakeCutDecoder frame) {
        CutStep step = EnumFieldDecoder.of(frame::step, CutStep.NULL_VAL);
        run(connection, frame.request(), request -> backups.cuts().handle(request, step, frame.token(), frame.cut()));
    }

    private void decode(BrokerConnection connection, ReadBackupDecoder frame) {
        BackupRange range = BackupRange.decode(frame);
        run(connection, frame.request(), request -> request.check(() -> backups.read(request, range)));
    }

    private void decode(BrokerConnection connection, EndBackupDecoder frame) {
        long snapshot = frame.snapshot();
        run(connection, frame.request(), request -> request.check(() -> backups.end(request, snapshot)));
    }

    private void decode(BrokerConnection connection, BackupCompletedDecoder frame) {
        long timeMs = frame.timeMs();
        run(connection, frame.request(), request -> request.check(() -> backups.complete(request, timeMs)));
    }

    private void decode(BrokerConnection connection, SetShardMapDecoder frame) {
        run(connection, frame.request(), request -> shardMaps.set(request, frame.shard(), frame.text()));
    }

    private void decode(BrokerConnection connection, SetShardTaskDecoder frame) {
        run(connection, frame.request(), request -> shardMaps.setTask(request, frame.mapVersion(), frame.text()));
    }

    private void decode(BrokerConnection connection, ReconcileShardDecoder frame) {
        run(
                connection,
                frame.request(),
                request -> shardMaps.reconcile(request, frame.shard(), frame.text(), frame.end() == 1));
    }

    private void decode(BrokerConnection connection, CreateSubscriptionDecoder frame) {
        SubscriptionKey key = new SubscriptionKey(frame.clientId(), frame.subscription());
        SubscriptionAdminHandler.Definition definition = new SubscriptionAdminHandler.Definition(
                key, frame.topic(), frame.selector(), frame.shared() == 1, frame.noLocal() == 1);
        long replacedStamp = frame.replacedStamp();
        boolean isUnconfirmed = frame.unconfirmed() == 1;
        run(connection, frame.request(), request -> {
            if (replacedStamp > 0) {
                subscriptions.replace(request, definition, replacedStamp, isUnconfirmed);
            } else {
                subscriptions.create(request, definition);
            }
        });
    }
}
