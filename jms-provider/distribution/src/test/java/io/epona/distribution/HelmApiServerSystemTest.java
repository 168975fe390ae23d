package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.BuildVersion;
import io.epona.testing.Full;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Installs the chart on the Kubernetes API server with its controllers, under the restricted Pod Security Standard.
 * There are no nodes, so the pods stay pending; {@link HelmReleaseSystemTest} runs them.
 */
@Full
class HelmApiServerSystemTest {
    private static final String GROW = "Grow the volumes";
    private static final String CHART = "epona-" + BuildVersion.text() + "/helm/epona";
    private static final String PODS = "kubectl -n messaging get pods -o jsonpath='{.items[*].metadata.uid}'";

    private static IsolatedHost host;

    @RegisterExtension
    private final ManualSections manual = new ManualSections();

    @BeforeAll
    static void startControlPlane(@TempDir Path directory) throws Exception {
        host = IsolatedHost.open(
                directory, "etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "helm", "openssl");
        PodmanImage.unpack(directory);
        host.run("bash \"$1\"", Path.of("src/test/container/control-plane.sh").toAbsolutePath());
        host.run("""
                kubectl create namespace messaging
                kubectl label namespace messaging pod-security.kubernetes.io/enforce=restricted""");
        host.await("kubectl -n messaging get serviceaccount default");
    }

    @AfterAll
    static void stopControlPlane() {
        if (host != null) {
            host.close();
        }
    }

    @AfterEach
    void uninstall() throws Exception {
        host.run("""
                helm uninstall epona -n messaging --no-hooks --ignore-not-found
                kubectl -n messaging delete jobs,pods,pvc --all""");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replicas=1",
                "replicas=3,amqp.enabled=true,stomp.enabled=true,metrics.enabled=true,cluster.zoneSpread=required",
                "replicas=3,maintenance=true,arbitraryUserId=true",
                "replicas=1,site.partner={b:7666},site.standby=true,site.secret=a,service.type=LoadBalancer"
            })
    void shouldHaveItsPodsAdmitted(String values) throws Exception {
        install(CHART, values);

        awaitPods(values.startsWith("replicas=1") ? 1 : 3);
    }

    /** Helm would wait for the hook, whose pod cannot run. */
    @Test
    void shouldHaveThePodsOfShardsAndTheirJobAdmitted() throws Exception {
        install(CHART, "replicas=1,shards=2,users.adminSecret=a");

        host.run("helm get hooks epona -n messaging | kubectl create -f -");

        awaitPods(3);
    }

    @Test
    void shouldInstallWithTheVersionThatFluxGivesIt() throws Exception {
        host.run("helm package $1 --version 1.2.3+4fda46fd8c4e", CHART);

        install("epona-1.2.3+4fda46fd8c4e.tgz", "replicas=1");

        assertEquals(
                List.of("statefulset.apps/epona"),
                host.run("kubectl -n messaging get statefulsets -o name -l helm.sh/chart=epona-1.2.3_4fda46fd8c4e"));
    }

    @Test
    void shouldRejectAnUpgradeThatChangesTheReplicas() throws Exception {
        install(CHART, "replicas=3");

        assertUpgradeFails("replicas=5", "a rolling update cannot change replicas");
    }

    @Test
    @Follows("kubernetes.md#" + GROW)
    void shouldGrowItsVolumesAndKeepItsPods() throws Exception {
        provideVolumes();
        install(CHART, "storage.className=expandable");
        awaitPods(3);
        host.run("kubectl -n messaging wait pvc --all --for=jsonpath='{.status.phase}'=Bound --timeout=100s");
        List<String> pods = host.run(PODS);
        assertUpgradeFails("storage.size=50Gi", "Forbidden");

        host.run(manual.block(GROW, 1).replace(" --wait", ""));

        host.await("""
                [ "$(kubectl -n messaging get statefulset epona -o jsonpath='{.status.updatedReplicas}')" = 3 ]""");
        assertEquals(pods, host.run(PODS));
        assertEquals(List.of("50Gi 50Gi 50Gi 50Gi"), host.run("""
                kubectl -n messaging get pvc,statefulset -o jsonpath='{..resources.requests.storage}'"""));
    }

    private static void provideVolumes() throws Exception {
        host.run("""
                kubectl create -f - <<END
                {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": "expandable"},
                 "provisioner": "example.com/disk", "allowVolumeExpansion": true}
                END
                for n in 0 1 2; do kubectl create -f - <<END
                {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "disk-$n"},
                 "spec": {"storageClassName": "expandable", "capacity": {"storage": "20Gi"},
                          "accessModes": ["ReadWriteOnce"], "csi": {"driver": "example.com", "volumeHandle": "$n"}}}
                END
                done""");
    }

    private static void install(String chart, String values) throws Exception {
        host.run(
                "helm install epona $1 -n messaging --no-hooks --set \"$2\"",
                chart,
                RenderedChart.REQUIRED + "," + values);
    }

    private static void assertUpgradeFails(String values, String error) throws Exception {
        try (ShellCommand helm =
                host.start("helm upgrade epona $1 -n messaging --reuse-values --set $2", CHART, values)) {
            assertNotEquals(0, helm.exitCode());
            assertTrue(helm.err().toString().contains(error), () -> helm.err().toString());
        }
    }

    private static void awaitPods(int count) throws Exception {
        host.await("""
                [ $(kubectl -n messaging get pods -o name | wc -l) = $1 ] || ! kubectl -n messaging get events""", count);
    }
}
