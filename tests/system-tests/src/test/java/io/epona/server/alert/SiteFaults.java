package io.epona.server.alert;

import java.util.function.BooleanSupplier;

/** Faults that only a primary and its standby can have. */
final class SiteFaults {
    /** Healthy sites have some lag and silence too, which must not be taken for a trend. */
    private static final double UNUSUAL_SECONDS = 3;

    private SiteFaults() {}

    static void killStandby(MonitoredDeployment deployment) throws Exception {
        deployment.brokers.stream()
                .filter(broker -> broker != deployment.serving())
                .forEach(broker -> HostFaults.kill(deployment, broker));
        MonitoredDeployment.awaitAbove(deployment.serving(), "epona_site_silence_seconds", UNUSUAL_SECONDS);
    }

    static void killPrimary(MonitoredDeployment deployment) throws Exception {
        HostFaults.kill(deployment, deployment.serving());
        MonitoredDeployment.await(
                "the primary is silent",
                () -> Scrape.of(deployment.targets).max("epona_site_silence_seconds"),
                seconds -> seconds > UNUSUAL_SECONDS);
    }

    static void hangStandbyDisk(MonitoredDeployment deployment) throws Exception {
        HostFaults.hangOtherDisk(deployment);
        MonitoredDeployment.awaitAbove(deployment.serving(), "epona_site_lag_seconds", UNUSUAL_SECONDS);
    }

    static void exceedMaxLag(MonitoredDeployment deployment) {
        HostFaults.killOther(deployment);
        deployment.run("send queue://sink --count 60 --size 100000");
    }

    /** If the standby's disk is full first, the primary drops the log that it needs, and the repair must reseed it. */
    static void fillDisks(MonitoredDeployment deployment) throws Exception {
        HostFaults.fillDisks(deployment);
        ScrapedBroker standby = deployment.other();
        BooleanSupplier isCutOff = () -> standby.metric("epona_site_problem{problem=\"cut_off\"") > 0;
        deployment.onRepair(() -> {
            MonitoredDeployment.await(
                    "the standby has caught up or is cut off",
                    () -> isCutOff.getAsBoolean() || deployment.serving().metric("epona_site_lag_bytes") == 0,
                    Boolean::booleanValue);
            if (isCutOff.getAsBoolean()) {
                run(deployment, standby, "reseed");
            }
        });
    }

    static void forcePromotion(MonitoredDeployment deployment) throws Exception {
        ScrapedBroker former = deployment.serving();
        former.kill();
        MonitoredDeployment.awaitAbove(deployment.other(), "epona_site_problem{problem=\"unreachable\"", 0);
        run(deployment, deployment.other(), "promote --force");
        former.restart();
        deployment.onRepair(() -> run(deployment, former, "reseed"));
    }

    private static void run(MonitoredDeployment deployment, ScrapedBroker site, String command) {
        deployment.run("site " + command + " --site 127.0.0.1:" + site.sitePort
                + " --url epona+tls://127.0.0.1?tlsTrust=" + deployment.authority.certificate());
    }
}
