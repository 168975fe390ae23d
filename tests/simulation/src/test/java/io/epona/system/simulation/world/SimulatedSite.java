package io.epona.system.simulation.world;

import io.epona.broker.core.CoreRecovery;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.journal.JournalOpenException;
import java.util.function.Consumer;

/**
 * Runs the real {@link SiteAgent} in each process of a broker, and starts, stops and reopens the broker as the agent's
 * phase demands.
 */
public final class SimulatedSite {
    private static final long IDLE_NS = VirtualScheduler.ms(100);
    private static final long WRITING_NS = VirtualScheduler.ms(2);

    private final VirtualScheduler scheduler;
    private final SimulatedBroker broker;
    private boolean startsAsStandby;
    private Consumer<SimulatedProcess> onOpened = _ -> {};
    private Consumer<SitePhase> onPhase = _ -> {};

    /** These are null before the broker's first start. */
    private SimulatedProcess process;

    private CoreRecovery recovery;
    private SiteAgent agent;
    private SitePhase phase;
    private long tickDueNs;

    /** An operator's command. */
    public interface Command {
        void run(SiteAgent agent) throws RequestRejectedException;
    }

    SimulatedSite(VirtualScheduler scheduler, SimulatedBroker broker, boolean startsAsStandby) {
        this.scheduler = scheduler;
        this.broker = broker;
        this.startsAsStandby = startsAsStandby;
        broker.join(this);
    }

    public SimulatedBroker broker() {
        return broker;
    }

    /** The listener sees each phase before the broker acts on it. */
    public void onPhase(Consumer<SitePhase> listener) {
        onPhase = listener;
    }

    void onEachProcess(Consumer<SimulatedProcess> program) {
        onOpened = program;
    }

    /** {@link SiteStatus#UNKNOWN} while the broker is down. */
    public SiteStatus status() {
        return broker.isRunning() ? agent.status() : SiteStatus.UNKNOWN;
    }

    boolean isPassive() {
        return phase == SitePhase.PASSIVE;
    }

    void onOpened(SimulatedProcess started, CoreRecovery recovered) throws JournalOpenException {
        process = started;
        recovery = recovered;
        phase = null;
        agent = recovered.openSite(
                new SiteSettings(startsAsStandby, SiteSettings.DEFAULT.maxLagBytes(), 0),
                () -> EffectsSchemaVersions.SUPPORTED,
                scheduler::readClock,
                () -> scheduler.random().nextLong(1, Long.MAX_VALUE));
        attach();
        tickDueNs = Long.MAX_VALUE;
        tickAfter(0);
        onOpened.accept(started);
    }

    private void attach() {
        agent.attach((delayMs, task) -> process.after(VirtualScheduler.ms(delayMs), () -> dispatch(_ -> task.run())));
    }

    /** Like {@link #call}, and reports why the command was rejected. */
    public void command(Command command, Consumer<String> onRejected) {
        call(called -> {
            try {
                command.run(called);
            } catch (RequestRejectedException e) {
                onRejected.accept(e.getMessage());
            }
        });
    }

    /** Runs a task soon where the journal's owner does, unless the broker is down or stops first. */
    void call(Consumer<SiteAgent> task) {
        if (broker.isRunning()) {
            process.after(scheduler.wakeUpNs(), () -> dispatch(task));
        }
    }

    private void dispatch(Consumer<SiteAgent> task) {
        if (broker.isServing()) {
            broker.runInCore(() -> {
                task.accept(agent);
                if (agent.phase() != SitePhase.SERVING) {
                    tickAfter(scheduler.wakeUpNs());
                }
            });
        } else if (agent.isSaturated()) {
            process.after(IDLE_NS, () -> dispatch(task));
        } else {
            task.accept(agent);
            tick();
        }
    }

    private void tickAfter(long delayNs) {
        long dueNs = scheduler.nowNs() + delayNs;
        if (dueNs < tickDueNs) {
            tickDueNs = dueNs;
            process.after(delayNs, () -> {
                if (tickDueNs == dueNs) {
                    tickDueNs = Long.MAX_VALUE;
                    tick();
                }
            });
        }
    }

    private void tick() {
        SimulatedProcess own = process;
        try {
            agent.tick();
            if (own.isAlive() && agent.phase() != phase) {
                phase = agent.phase();
                onPhase.accept(phase);
                enterPhase();
            } else if (own.isAlive() && agent.isDrained()) {
                broker.stop(SimulatedBroker.Stop.GRACEFUL);
            }
        } catch (JournalOpenException e) {
            throw new AssertionError("site does not start: " + e, e);
        }
        if (own.isAlive() && !broker.isServing()) {
            broker.wakeWriter();
            tickAfter(agent.isBusy() ? WRITING_NS : IDLE_NS);
        }
    }

    private void enterPhase() throws JournalOpenException {
        if (phase == SitePhase.SERVING) {
            broker.serve(recovery);
        } else if (phase == SitePhase.STOPPING) {
            broker.stopCore();
            if (process.isAlive()) {
                attach();
                agent.onCoreStopped();
            }
        } else if (phase.isFinal()) {
            reopen(phase != SitePhase.RESTART);
        }
    }

    /** Begins the graceful shutdown of a serving site, which stays up while it ships the end of its log. */
    public void shutDown() {
        process.after(0, () -> {
            broker.stopCore();
            attach();
            agent.onCoreStopped();
            tick();
        });
    }

    private void reopen(boolean isEmptied) {
        broker.stop(SimulatedBroker.Stop.GRACEFUL);
        if (isEmptied) {
            startsAsStandby = true;
            broker.emptyForBootstrap();
        }
        broker.start();
    }

    /** Bootstraps a running site again. A cluster is replaced by a single broker, as the manual says. */
    public void reseed(Consumer<String> onRejected) {
        if (broker.isCluster()) {
            process.after(0, () -> reopen(true));
        } else {
            command(SiteAgent::reseed, onRejected);
        }
    }
}
