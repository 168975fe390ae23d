package io.epona.system.transfer;

import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.BranchXid;
import io.epona.server.cli.CliResult;
import io.epona.system.transfer.StopPoint.Call;
import io.epona.system.transfer.StopPoint.Side;
import io.epona.system.transfer.StopPoint.When;
import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.transaction.RollbackException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.h2.jdbcx.JdbcDataSource;

/**
 * Moves messages from one queue to another and writes a row for each into a database, each move in a transaction of
 * Narayana. First it recovers what a former process has left. To be killed at any time.
 *
 * <p>Arguments: URI of the broker, directory, and what to do: {@code move} until no message is left, {@code recover}
 * and print the rows, or {@code serve}, which reads commands: {@code move N POINT}, stopping there until a line comes,
 * and {@code check N}, which recovers and prints the rows. N is repeated in what is printed.
 */
final class TransferProcess implements AutoCloseable {
    static final String MOVED = "moved";
    static final String READY = "recovered";

    private static final int THREAD_COUNT = 3;
    private static final int IDLE_MS = 500;
    private static final int LIMIT_MS = 60_000;
    private static final XaMessageMover.Ending COMMIT = new XaMessageMover.Ending(Side.BROKER, Call.COMMIT);
    private static final StopPoint PREPARED = new StopPoint(Side.BROKER, Call.PREPARE, When.AFTER);

    private final JdbcDataSource database = new JdbcDataSource();
    private final BufferedReader commands =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    private final String uri;
    private final XAConnection broker;
    /** For recovery. */
    private final XAResource ofBroker;

    private final TransferRecovery recovery;
    private StopPoint stop;
    private String stopName;

    private TransferProcess(String uri, Path directory) throws Exception {
        this.uri = uri;
        database.setURL("jdbc:h2:file:" + directory.resolve("rows").toAbsolutePath() + ";WRITE_DELAY=0");
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("create table if not exists moved (id varchar primary key)");
        }
        broker = new EponaXAConnectionFactory(uri + "?prefetchMessages=1").createXAConnection();
        broker.start();
        ofBroker = broker.createXASession().getXAResource();
        recovery = new TransferRecovery(
                directory.resolve("narayana").toString(),
                List.of(
                        new StoppingResource(ofBroker, Side.BROKER, this::onPoint),
                        new StoppingResource(database.getXAConnection().getXAResource(), Side.DATABASE, _ -> {})));
    }

    private void moveAll() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(THREAD_COUNT);
        try {
            List<Future<?>> moves = new ArrayList<>();
            for (int i = 0; i < THREAD_COUNT; i++) {
                moves.add(threads.submit(() -> {
                    moveWhatThereIs();
                    return null;
                }));
            }
            for (Future<?> each : moves) {
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private void moveWhatThereIs() throws Exception {
        try (XaMessageMover mover = new XaMessageMover(broker, database, _ -> {})) {
            boolean isMoving = true;
            while (isMoving) {
                isMoving = mover.move(COMMIT, IDLE_MS) != null;
                // Also if nothing was left: the test waits for the first such line.
                System.out.println(MOVED);
            }
        }
    }

    private void serve() throws Exception {
        try (XaMessageMover mover = new XaMessageMover(broker, database, this::onPoint)) {
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                String[] words = line.split(" ");
                if (words[0].equals("move")) {
                    move(mover, words[1], StopPoint.parse(words[2]));
                } else {
                    recovery.run();
                    System.out.println("rows " + words[1] + " " + String.join(",", rows()));
                }
            }
        }
    }

    private void move(XaMessageMover mover, String name, StopPoint point) throws Exception {
        stop = point;
        stopName = name;
        String outcome = MOVED;
        try {
            mover.move(new XaMessageMover.Ending(point.side(), point.call()), LIMIT_MS);
            if (point.call() == Call.ROLLBACK) {
                outcome = "undone";
            }
        } catch (RollbackException e) {
            outcome = point.call() == Call.ROLLBACK_PREPARED ? "undone" : "refused: " + e;
        }
        if (point.call() == Call.FORGET) {
            // Narayana continues after an operator's heuristic commit, and forgets the branch during recovery.
            recovery.run();
        }
        System.out.println("done " + name + " " + outcome);
    }

    private void onPoint(StopPoint point) {
        if (point.equals(PREPARED) && stop != null && stop.call() == Call.FORGET) {
            commitAsOperator();
        }
        if (point.equals(stop)) {
            stop = null;
            System.out.println("at " + stopName);
            try {
                commands.readLine();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void commitAsOperator() {
        try {
            Xid[] prepared = ofBroker.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN);
            CliResult.exitCodeOf("tx", "commit", BranchXid.of(prepared[0]).toString(), "--url", uri);
        } catch (XAException e) {
            throw new IllegalStateException(e);
        }
    }

    private List<String> rows() throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement();
                ResultSet ids = statement.executeQuery("select id from moved order by id")) {
            while (ids.next()) {
                rows.add(ids.getString(1));
            }
        }
        return rows;
    }

    @Override
    public void close() throws JMSException {
        recovery.close();
        broker.close();
    }

    public static void main(String[] arguments) throws Exception {
        try (TransferProcess process = new TransferProcess(arguments[0], Path.of(arguments[1]))) {
            process.recovery.run();
            System.out.println(READY);
            switch (arguments[2]) {
                case "move" -> process.moveAll();
                case "serve" -> process.serve();
                default -> process.rows().forEach(row -> System.out.println("row " + row));
            }
        }
    }
}
