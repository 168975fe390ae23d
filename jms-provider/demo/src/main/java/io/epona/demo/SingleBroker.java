package io.epona.demo;

import java.io.IOException;
import java.util.List;

/** One broker, which is started again on the same directory and port. */
final class SingleBroker implements KillableBroker {
    private final DemoBrokerProcess.Launch launch;
    private DemoBrokerProcess broker;
    private boolean isClosed;

    SingleBroker(DemoBrokerProcess.Launch launch) {
        this.launch = launch;
    }

    @Override
    public void start() throws IOException, InterruptedException {
        DemoBrokerProcess started;
        synchronized (this) {
            if (isClosed) {
                throw new IOException("demo was interrupted");
            }
            started = DemoBrokerProcess.start(launch);
            broker = started;
        }
        started.awaitReady();
    }

    @Override
    public String uri() {
        return broker.uri();
    }

    @Override
    public List<String> describe() {
        return List.of("broker: pid=" + broker.pid() + ", ready in " + broker.readyMs() + " ms at " + uri());
    }

    @Override
    public int killCount() {
        return 1;
    }

    @Override
    public String kill() {
        broker.kill();
        return "broker killed with SIGKILL: pid=" + broker.pid();
    }

    @Override
    public String restart() throws IOException, InterruptedException {
        start();
        return "broker started again on the same directory: pid=" + broker.pid() + ", ready in " + broker.readyMs()
                + " ms";
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (broker != null) {
            broker.close();
        }
    }
}
