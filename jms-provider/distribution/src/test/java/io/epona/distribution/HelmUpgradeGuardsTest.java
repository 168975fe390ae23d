package io.epona.distribution;

import static io.epona.distribution.RenderedChart.REQUIRED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Full;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the guards that work where templates cannot look up the installed release, as under Argo CD. */
@Full
class HelmUpgradeGuardsTest {
    private static final String SYNC_OPTIONS = "argocd.argoproj.io/sync-options";

    @TempDir
    private Path directory;

    private RenderedChart render(String values) throws Exception {
        return RenderedChart.of(directory, REQUIRED + "," + values);
    }

    private YamlNode layout(String values) throws Exception {
        return render(values).all("ConfigMap").stream()
                .filter(map -> map.text("metadata", "name").equals("epona-layout"))
                .findFirst()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"replicas=1", "replicas=5", "tls.enabled=false,cluster.trustedNetwork=true"})
    void shouldChangeAnImmutableObjectBeforeThePods(String change) throws Exception {
        YamlNode installed = layout("replicas=3");

        assertEquals("true", installed.text("immutable"));
        assertEquals("-1", installed.text("metadata", "annotations", "argocd.argoproj.io/sync-wave"));
        assertNotEquals(installed.at("data"), layout(change).at("data"));
    }

    @Test
    void shouldLeaveThatObjectAloneInAnOrdinaryUpgrade() throws Exception {
        assertEquals(
                layout("replicas=3"),
                layout("image.tag=next,config=a=b,shards=2,users.adminSecret=a,amqp.enabled=true"));
    }

    @Test
    void shouldKeepFurtherShardsFromBeingPruned() throws Exception {
        RenderedChart chart = render("shards=2,users.adminSecret=a,metrics.enabled=true,metrics.podMonitor=true");

        for (YamlNode manifest : chart.manifests()) {
            assertEquals(
                    manifest.text("metadata", "name").startsWith("epona-shard1") ? "Prune=false" : null,
                    manifest.at("metadata", "annotations", SYNC_OPTIONS).value(),
                    manifest::toString);
        }
    }

    @Test
    void shouldKeepTheGivenSyncOptionsOfAService() throws Exception {
        List<YamlNode> services = render("replicas=1,shards=2,users.adminSecret=a,service.annotations."
                        + SYNC_OPTIONS.replace(".", "\\.") + "=Validate=false")
                .all("Service");

        assertEquals("Validate=false", services.get(1).text("metadata", "annotations", SYNC_OPTIONS));
        assertEquals("Validate=false,Prune=false", services.get(3).text("metadata", "annotations", SYNC_OPTIONS));
    }

    @Test
    void shouldLookForRemovedShardsWhenOneIsLeft() throws Exception {
        YamlNode join = render("users.adminSecret=a")
                .joinPod()
                .at("spec", "containers")
                .items()
                .get(0);
        String removed =
                render("shards=2,users.adminSecret=a").all("ConfigMap").get(1).text("data", "uri");

        String pattern = join.at("env").named("MANAGED_SHARDS").text("value");
        assertTrue(removed.matches(pattern.replace("*", ".*")), pattern);
        assertEquals("true", join.at("env").named("SHARD_ADMIN").text("valueFrom", "secretKeyRef", "optional"));
    }

    @Test
    void shouldHoldPodsBackOnlyOnRequest() throws Exception {
        YamlNode held = render("updatePartition=2").statefulSet();
        YamlNode free = render("updatePartition=0").statefulSet();

        assertEquals("2", held.text("updateStrategy", "rollingUpdate", "partition"));
        // With a partition of 0, even pod 0 would be recreated from a revision that has failed.
        assertFalse(free.at("updateStrategy", "rollingUpdate").isPresent());
        assertEquals(held.at("template"), free.at("template"));
    }

    @Test
    void shouldHaveScriptsThatKubernetesDoesNotExpand() throws Exception {
        YamlNode container = render("replicas=3").container();

        for (YamlNode script : List.of(container.at("command"), container.at("readinessProbe", "exec", "command"))) {
            assertFalse(script.text().matches("(?s).*(\\$\\$|\\$\\([A-Z_]+\\)).*"), script::text);
        }
    }

    /** As after an upgrade with --reuse-values from a chart without these values. */
    @Test
    void shouldRenderTheSameWithoutNewerValues() throws Exception {
        String shards = "shards=2,users.adminSecret=a";

        assertEquals(
                render(shards),
                render(shards + ",updatePartition=null,join=null,arbitraryUserId=null,cluster.zoneSpread=null"));
    }
}
