package io.epona.distribution;

import static io.epona.distribution.RenderedChart.REQUIRED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.BuildVersion;
import io.epona.testing.Extended;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the manifests that Helm renders from the chart. {@link HelmReleaseSystemTest} runs the result. */
@Extended
class HelmChartTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replicas=3",
                "maintenance=true",
                "site.partner={b:7666},site.standby=true,site.secret=a",
                "updatePartition=2,arbitraryUserId=true,cluster.zoneSpread=required,users.adminSecret=a,join.podLabels.a=b",
                "shards=2,users.adminSecret=a,image.pullSecrets={a},nodeSelector.a=b,metrics.enabled=true,metrics.podMonitor=true",
                "replicas=1,users.enabled=false,tls.enabled=false,networkPolicy.enabled=false",
                "replicas=7,amqp.enabled=true,stomp.enabled=true,stomp.origins={*},users.permissions=true,users.quotas=true,metrics.enabled=true,metrics.podMonitor=true,podLabels.a=b,"
                        + "metrics.podMonitorLabels.a=b,podAnnotations.a=b,service.annotations.a=b,nodeSelector.a=b,"
                        + "cluster.antiAffinity=preferred,storage.className=fast,image.pullSecrets={a},"
                        + "tolerations[0].key=a,priorityClassName=a,networkPolicy.clientsFrom[0].podSelector.matchLabels.a=b"
            })
    void shouldPassTheLinter(String values) throws Exception {
        try (ShellCommand lint = RenderedChart.helm(directory, "lint", REQUIRED + "," + values)) {
            assertEquals(0, lint.exitCode(), () -> lint.out() + " " + lint.err());
        }
    }

    @Test
    void shouldTellTheNodesThatTheNetworkIsTrusted() throws Exception {
        YamlNode broker = RenderedChart.of(directory, REQUIRED + ",tls.enabled=false,cluster.trustedNetwork=true")
                .container();

        assertEquals(
                "false", broker.at("env").named("EPONA_CLUSTER_TLS_REQUIRED").text("value"));
    }

    @ParameterizedTest
    @CsvSource({
        "image.repository=, set image.repository",
        "users.secret=, users.enabled=false",
        "tls.secret=, tls.enabled=false",
        "tls.enabled=false, cluster.trustedNetwork=true",
        "metrics.podMonitor=true, requires metrics.enabled",
        "storage.size=20GB, size",
        "logLevel=loud, logLevel",
        "replicas=2, replicas",
        "updatePartition=-1, updatePartition",
        "cluster.zoneSpread=always, zoneSpread",
        "site.standby=true, requires site.partner",
        "site.partner={b:7666}, set site.secret",
        "site.partner={epona://b}, partner",
        "'site.partner={b:7666},site.secret=a,shards=2,users.adminSecret=a', write SHARD",
        "shards=0, shards",
        "shards=17, shards",
        "shards=2, users.adminSecret",
        "replica=3, replica"
    })
    void shouldRejectUnsafeOrMistypedValues(String value, String error) throws Exception {
        try (ShellCommand helm = RenderedChart.helm(directory, "template", REQUIRED + "," + value)) {
            assertNotEquals(0, helm.exitCode());
            assertTrue(helm.err().toString().contains(error), () -> helm.err().toString());
        }
    }

    /** The sandbox behaves like Kubernetes only with these. */
    @Test
    void shouldLetNodesStartAndFindEachOtherBeforeTheyAreReady() throws Exception {
        RenderedChart chart = RenderedChart.of(directory, REQUIRED);

        assertEquals("Parallel", chart.statefulSet().text("podManagementPolicy"));
        assertEquals(
                List.of(chart.statefulSet().text("serviceName")),
                chart.all("Service").stream()
                        .filter(service -> service.at("spec", "clusterIP").isPresent())
                        .map(service -> service.text("metadata", "name"))
                        .toList());
        chart.all("Service").forEach(service -> assertEquals("true", service.text("spec", "publishNotReadyAddresses")));
        assertEquals("1", chart.all("PodDisruptionBudget").getFirst().text("spec", "maxUnavailable"));
        assertEquals("epona:" + BuildVersion.text(), chart.container().text("image"));
    }

    @Test
    void shouldChangeSettingsOnlyInTheRevisionOfThePods() throws Exception {
        RenderedChart before = RenderedChart.of(directory, REQUIRED);
        RenderedChart after = RenderedChart.of(directory, REQUIRED + ",config=resumeGraceMs=9000");

        assertNotEquals(before.statefulSet().at("template"), after.statefulSet().at("template"));
        List<YamlNode> changed = new ArrayList<>(after.manifests());
        changed.removeAll(before.manifests());
        assertEquals(after.all("StatefulSet"), changed);
    }

    @Test
    void shouldRunNoBrokerButMountItsVolumesInMaintenance() throws Exception {
        YamlNode container =
                RenderedChart.of(directory, REQUIRED + ",maintenance=true").container();

        assertEquals(List.of("sleep", "infinity"), container.at("command").value());
        for (String absent : List.of("args", "startupProbe", "livenessProbe", "readinessProbe")) {
            assertFalse(container.at(absent).isPresent(), absent);
        }
        assertEquals(
                "/var/lib/epona", container.at("volumeMounts").named("data").text("mountPath"));
    }

    @Test
    void shouldAddShardsWithoutChangingTheFirstAndJoinThem() throws Exception {
        RenderedChart one = RenderedChart.of(directory, REQUIRED + ",users.adminSecret=admin");
        RenderedChart three = RenderedChart.of(directory, REQUIRED + ",shards=3,users.adminSecret=admin");

        List<YamlNode> first = one.manifests().stream()
                .filter(manifest -> !manifest.text("kind").equals("Job"))
                .toList();
        assertTrue(three.manifests().containsAll(first));
        assertEquals(3 * first.size() + 1, three.manifests().size());
        assertEquals(
                List.of("epona", "epona-shard1", "epona-shard2"),
                three.all("StatefulSet").stream()
                        .map(set -> set.text("spec", "selector", "matchLabels", "app.kubernetes.io/instance"))
                        .toList());
        for (YamlNode set : three.all("StatefulSet").subList(1, 3)) {
            YamlNode broker =
                    set.at("spec", "template", "spec", "containers").items().getFirst();
            assertEquals("true", broker.at("env").named("EPONA_SHARD_REQUIRED").text("value"));
        }
        List<String> uris = three.all("ConfigMap").stream()
                .filter(map -> map.at("data", "uri").isPresent())
                .map(map -> map.text("data", "uri"))
                .toList();
        YamlNode join = three.all("Job")
                .getFirst()
                .at("spec", "template", "spec", "containers")
                .items()
                .getFirst();
        assertTrue(join.at("env").named("EPONA_URL").text("value").startsWith(one.uri() + "?"));
        assertEquals(uris.subList(1, 3), join.at("args").value());
    }

    @ParameterizedTest
    @CsvSource({"users.adminSecret=admin, admin", "'users.adminSecret=admin,users.supervisorSecret=own', own"})
    void shouldGiveEachShardTheLoginAndTrustOfItsSupervisor(String values, String secret) throws Exception {
        RenderedChart chart = RenderedChart.of(directory, REQUIRED + ",shards=2," + values);

        assertEquals(2, chart.all("StatefulSet").size());
        for (YamlNode set : chart.all("StatefulSet")) {
            YamlNode pod = set.at("spec", "template", "spec");
            YamlNode broker = pod.at("containers").items().getFirst();
            YamlNode variables = broker.at("env");
            assertEquals(secret, variables.named("EPONA_SHARDS_USER").text("valueFrom", "secretKeyRef", "name"));
            assertEquals(secret, pod.at("volumes").named("supervisor").text("secret", "secretName"));
            assertEquals(
                    broker.at("volumeMounts").named("supervisor").text("mountPath") + "/password",
                    variables.named("EPONA_SHARDS_PASSWORD_FILE").text("value"));
            assertEquals(
                    broker.at("volumeMounts").named("tls").text("mountPath") + "/ca.crt",
                    variables.named("EPONA_SHARDS_TLS_TRUST").text("value"));
        }
    }

    @Test
    void shouldLetTheJoinAndAllShardsReachShardsThatAdmitOnlySomeClients() throws Exception {
        RenderedChart chart = RenderedChart.of(
                directory,
                REQUIRED
                        + ",shards=3,users.adminSecret=admin,networkPolicy.clientsFrom[0].podSelector.matchLabels.a=b");

        List<Map<String, String>> pods = new ArrayList<>();
        pods.add(Map.of("a", "b"));
        pods.add(chart.joinPod().at("metadata", "labels").texts());
        chart.all("StatefulSet")
                .forEach(set -> pods.add(
                        set.at("spec", "template", "metadata", "labels").texts()));
        assertEquals(3, chart.all("NetworkPolicy").size());
        for (YamlNode policy : chart.all("NetworkPolicy")) {
            YamlNode clients = policy.at("spec", "ingress").items().get(1);
            assertEquals(
                    pods,
                    clients.at("from").items().stream()
                            .map(peer -> peer.at("podSelector", "matchLabels").texts())
                            .toList());
        }
    }

    @Test
    void shouldOpenTheGatewaysOnlyOnRequest() throws Exception {
        // As after an upgrade with --reuse-values from a chart without these values.
        RenderedChart off = RenderedChart.of(directory, REQUIRED + ",amqp=null,stomp=null,site=null");
        RenderedChart on = RenderedChart.of(
                directory,
                REQUIRED + ",amqp.enabled=true,stomp.enabled=true,stomp.origins={https://a.example,https://b.example}");

        assertFalse(off.manifests().toString().matches("(?is).*(amqp|stomp|7666).*"));
        assertEquals(RenderedChart.of(directory, REQUIRED), off);
        YamlNode variables = on.container().at("env");
        assertEquals("5672", variables.named("EPONA_AMQP_PORT").text("value"));
        assertEquals("61613", variables.named("EPONA_STOMP_PORT").text("value"));
        assertEquals(
                "https://a.example,https://b.example",
                variables.named("EPONA_STOMP_ORIGINS").text("value"));
        assertEquals(List.of("5672", "61613"), List.of(on.port("amqp"), on.port("stomp")));
        for (YamlNode service : on.all("Service").subList(1, 4)) {
            assertEquals(
                    List.of("7667 clients", "5672 amqp", "61613 stomp"),
                    service.at("spec", "ports").items().stream()
                            .map(port -> port.text("port") + " " + port.text("targetPort"))
                            .toList());
        }
        YamlNode clients =
                on.all("NetworkPolicy").get(0).at("spec", "ingress").items().get(1);
        assertEquals(
                List.of("clients", "amqp", "stomp"),
                clients.at("ports").items().stream()
                        .map(port -> port.text("port"))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"siteFrom", "clientsFrom"})
    void shouldOpenTheSitePortOfEachPodToTheGivenPeers(String peers) throws Exception {
        RenderedChart chart = RenderedChart.of(
                directory,
                REQUIRED + ",site.partner={b:7666},site.secret=a,networkPolicy." + peers
                        + "[0].ipBlock.cidr=10.1.0.0/16");

        assertEquals(
                chart.port("site"),
                chart.container().at("env").named("EPONA_SITE_PORT").text("value"));
        for (YamlNode service : chart.all("Service").subList(1, 4)) {
            assertEquals(
                    Map.of("name", "site", "port", "7666", "targetPort", "site"),
                    service.at("spec", "ports").named("site").texts());
        }
        YamlNode rule =
                chart.all("NetworkPolicy").get(0).at("spec", "ingress").items().get(2);
        assertEquals(List.of(Map.of("port", "site")), rule.at("ports").value());
        assertEquals(
                List.of(Map.of("ipBlock", Map.of("cidr", "10.1.0.0/16"))),
                rule.at("from").value());
    }

    @Test
    void shouldGiveEachShardItsOwnPartnerAndLeaveTheMapAlone() throws Exception {
        RenderedChart chart = RenderedChart.of(
                directory, REQUIRED + ",shards=2,users.adminSecret=a,site.secret=a,site.partner={b-SHARD:7666}");

        assertEquals(
                List.of("b-0:7666", "b-1:7666"),
                chart.all("StatefulSet").stream()
                        .map(set -> set.at("spec", "template", "spec", "containers")
                                .items()
                                .getFirst())
                        .map(broker ->
                                broker.at("env").named("EPONA_SITE_PARTNER").text("value"))
                        .toList());
        assertEquals(List.of(), chart.all("Job"));
    }

    @Test
    void shouldMountExtraVolumes() throws Exception {
        String values = ",enabled=true,extraVolumes[0].name=ldap,extraVolumes[0].secret.secretName=company-ca"
                + ",extraVolumeMounts[0].name=ldap,extraVolumeMounts[0].mountPath=/etc/epona/ldap";

        RenderedChart chart = RenderedChart.of(directory, REQUIRED + values);

        assertEquals("company-ca", chart.pod().at("volumes").named("ldap").text("secret", "secretName"));
        assertEquals(
                "/etc/epona/ldap",
                chart.container().at("volumeMounts").named("ldap").text("mountPath"));
    }

    @Test
    void shouldPassTheLogLevelAndExtraVariables() throws Exception {
        String values = ",logLevel=debug,extraEnv[0].name=TZ,extraEnv[0].value=Asia/Tokyo,storage.size=1.5Ti";

        YamlNode variables =
                RenderedChart.of(directory, REQUIRED + values).container().at("env");

        assertEquals("debug", variables.named("EPONA_LOG_LEVEL").text("value"));
        assertEquals("Asia/Tokyo", variables.named("TZ").text("value"));
    }

    @Test
    void shouldGiveTheShardsOfAReleaseOneDeploymentLabel() throws Exception {
        String values = REQUIRED + ",shards=2,users.adminSecret=a,metrics.enabled=true,metrics.podMonitor=true";

        List<String> labels = RenderedChart.of(directory, "shop", values).all("PodMonitor").stream()
                .flatMap(monitor -> monitor.at("spec", "podMetricsEndpoints").items().stream())
                .flatMap(endpoint -> endpoint.at("relabelings").items().stream())
                .filter(rule -> rule.text("targetLabel").equals("deployment"))
                .map(rule -> rule.text("replacement"))
                .toList();

        assertEquals(List.of("messaging/shop", "messaging/shop"), labels);
    }
}
