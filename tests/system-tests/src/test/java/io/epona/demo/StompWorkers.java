package io.epona.demo;

import io.epona.harness.ledger.DeliveryOutcome;
import io.epona.harness.ledger.ReceivedMessages;
import io.epona.harness.ledger.SendOutcome;
import io.epona.harness.ledger.SentMessages;
import io.epona.harness.ledger.SentTransaction;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The jobs of STOMP clients, which reconnect as the guide describes. Each job is confined to its worker. */
final class StompWorkers {
    private static final int POLL_MS = (int) AutoAcknowledgeConsumer.POLL_MS;
    private static final long RECONNECT_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int ROLLBACK_INTERVAL = 4;
    private static final int JOBS_PER_CONNECTION = 40;
    private static final String TRANSACTION = "transaction:t";

    private final DemoWorkload load;
    private final RepeatedDeliveries repeats;
    private final List<Integer> ports;
    private final boolean isSecured;

    /** A worker's steps on one connection. */
    private interface Work {
        void run(StompClient client, BooleanSupplier isRunning) throws IOException;
    }

    StompWorkers(DemoWorkload load, RepeatedDeliveries repeats, List<Integer> ports, boolean isSecured) {
        this.load = load;
        this.repeats = repeats;
        this.ports = ports;
        this.isSecured = isSecured;
    }

    private StompClient connect(int port) throws IOException {
        return isSecured
                ? new StompClient(
                        LoopbackTls.clientContext().getSocketFactory().createSocket("127.0.0.1", port),
                        "login:" + Login.APPLICATION.user(),
                        "passcode:" + Login.PASSWORD)
                : new StompClient(new Socket("127.0.0.1", port));
    }

    /** Tries the ports in turn, since only a cluster's leader listens. */
    private WorkerThread.Job reconnecting(Work work) {
        return isRunning -> {
            int node = 0;
            while (isRunning.getAsBoolean()) {
                try (StompClient client = connect(ports.get(node))) {
                    work.run(client, isRunning);
                } catch (IOException e) {
                    if (e instanceof StompClient.ErrorFrameException && !repeats.isOutage()) {
                        throw new IllegalStateException("error without a kill: " + e.getMessage(), e);
                    }
                    node = (node + 1) % ports.size();
                    LockSupport.parkNanos(RECONNECT_DELAY_NS);
                }
            }
        };
    }

    private void send(StompClient client, String queue, Object stream, Object sequence, String... more)
            throws IOException {
        List<String> headers = new ArrayList<>(List.of(more));
        headers.addAll(List.of("destination:" + queue, "persistent:true", "stream:" + stream, "sequence:" + sequence));
        headers.add("sentNs:" + System.nanoTime());
        client.post("SEND", headers, "x".repeat(load.bodyLength()));
    }

    private void send(StompClient client, SentMessages sent, int sequence, String... more) throws IOException {
        boolean isToMove = sent.destination().equals(GatewayLedgerLoad.MOVED);
        send(client, isToMove ? "/queue/" + GatewayLedgerLoad.TO_MOVE : sent.destination(), sent.id(), sequence, more);
    }

    /**
     * Pipelines its sends, and after a reconnect repeats those without a receipt, with their duplicate-detection ids.
     */
    WorkerThread.Job pipelining(List<SentMessages> streams) {
        ArrayDeque<SentTransaction.Entry> unconfirmed = new ArrayDeque<>();
        return reconnecting((client, isRunning) -> {
            DemoSendPacer pace = new DemoSendPacer(load.intervalNs() * load.batch());
            while (isRunning.getAsBoolean()) {
                pace.awaitNext(isRunning);
                for (int n = unconfirmed.size(); n < load.batch(); n++) {
                    SentMessages sent = streams.get(n % streams.size());
                    unconfirmed.add(new SentTransaction.Entry(sent, sent.next()));
                }
                for (SentTransaction.Entry each : unconfirmed) {
                    String id = "JMS_Epona_DuplicateId:" + each.sent().id() + "-" + each.sequence();
                    send(client, each.sent(), each.sequence(), id, "receipt:send");
                }
                while (!unconfirmed.isEmpty()) {
                    client.awaitResponse();
                    SentTransaction.Entry first = unconfirmed.remove();
                    first.sent().settle(first.sequence(), SendOutcome.CONFIRMED);
                }
            }
        });
    }

    WorkerThread.Job sendingInTransactions(List<SentMessages> streams) {
        SentTransaction transaction = load.ledger().sentTransaction();
        return reconnecting((client, isRunning) -> {
            DemoSendPacer pace = new DemoSendPacer(load.intervalNs() * load.batch());
            for (int i = 1; isRunning.getAsBoolean(); i++) {
                pace.awaitNext(isRunning);
                SendOutcome outcome = SendOutcome.ROLLED_BACK;
                try {
                    client.post("BEGIN", TRANSACTION);
                    for (int n = 0; n < load.batch(); n++) {
                        SentMessages sent = streams.get(n % streams.size());
                        send(client, sent, transaction.next(sent), TRANSACTION);
                    }
                    if (i % DemoWorkload.ROLLBACK_INTERVAL == 0) {
                        client.call("ABORT", TRANSACTION);
                    } else {
                        outcome = SendOutcome.UNKNOWN;
                        client.call("COMMIT", TRANSACTION);
                        outcome = SendOutcome.CONFIRMED;
                    }
                } finally {
                    transaction.settle(outcome);
                }
            }
        });
    }

    /**
     * Closes its socket after some jobs. Every other connection only repeats the previous one's first acknowledgement,
     * and ignores its own message, which would be lost if that settled it.
     */
    WorkerThread.Job acknowledgingLate(String destination) {
        ReceivedMessages received = load.ledger().log(destination, destination);
        ArrayDeque<String> lateIds = new ArrayDeque<>();
        return reconnecting((client, isRunning) -> {
            client.call("SUBSCRIBE", "id:0", "destination:" + destination, "ack:client-individual");
            if (!lateIds.isEmpty()) {
                client.receive(POLL_MS);
                client.post("ACK", lateIds.remove());
                client.call("DISCONNECT");
                return;
            }
            int jobs = 0;
            while (jobs < JOBS_PER_CONNECTION && isRunning.getAsBoolean()) {
                Map<String, String> message = client.receive(POLL_MS);
                if (message != null) {
                    repeats.checkMark(message.get("message-id"), Boolean.parseBoolean(message.get("redelivered")));
                    if (count(message)) {
                        received.delivered(number(message, "stream"), number(message, "sequence"));
                        received.settle(DeliveryOutcome.CONSUMED);
                    }
                    if (jobs++ == 0) {
                        lateIds.add("id:" + message.get("ack"));
                    }
                    client.post("ACK", "id:" + message.get("ack"));
                }
            }
            client.call("UNSUBSCRIBE", "id:0");
        });
    }

    /** Forwards every delivery, repeated or not, without knowing the outcome of a commit that has no receipt. */
    WorkerThread.Job moving() {
        return reconnecting((client, isRunning) -> {
            client.call(
                    "SUBSCRIBE", "id:0", "destination:/queue/" + GatewayLedgerLoad.TO_MOVE, "ack:client-individual");
            int transactions = 0;
            while (isRunning.getAsBoolean()) {
                client.post("BEGIN", TRANSACTION);
                Map<String, String> message;
                for (int n = 0; n < load.batch() && (message = client.receive(POLL_MS)) != null; n++) {
                    count(message);
                    send(client, GatewayLedgerLoad.MOVED, message.get("stream"), message.get("sequence"), TRANSACTION);
                    client.post("ACK", "id:" + message.get("ack"), TRANSACTION);
                }
                if (++transactions % ROLLBACK_INTERVAL == 0) {
                    // The redelivered messages would follow the prefetched ones, so all are requeued.
                    client.post("UNSUBSCRIBE", "id:0");
                    client.call("ABORT", TRANSACTION);
                    return;
                }
                client.call("COMMIT", TRANSACTION);
            }
        });
    }

    private boolean count(Map<String, String> message) {
        return repeats.count(
                number(message, "stream"),
                number(message, "sequence"),
                Boolean.parseBoolean(message.get("redelivered")),
                number(message, "JMSXDeliveryCount"));
    }

    private static int number(Map<String, String> message, String header) {
        return Integer.parseInt(message.get(header));
    }
}
