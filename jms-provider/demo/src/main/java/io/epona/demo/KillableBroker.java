package io.epona.demo;

import java.io.IOException;
import java.util.List;

/** The broker or cluster that the demo kills. One thread starts and kills it; another may close it concurrently. */
interface KillableBroker extends AutoCloseable {
    /** Starts it, and waits until it accepts clients. */
    void start() throws IOException, InterruptedException;

    /** Where clients connect to. */
    String uri();

    /** Describes the started processes, a line each. */
    List<String> describe();

    /** How often it should be killed. */
    int killCount();

    /** Kills the broker or the leader with SIGKILL, and describes that. */
    String kill();

    /** Restarts it, waits until clients are served again, and describes that. */
    String restart() throws IOException, InterruptedException;

    /** Ends it, also while it starts, which then fails. */
    @Override
    void close();
}
