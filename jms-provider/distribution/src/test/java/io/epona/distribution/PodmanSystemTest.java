package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Full;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the image and the Compose files on Podman. Clients run on the host, and use the published ports. */
@Full
class PodmanSystemTest {
    private static final String SECURED = "A secured broker and its console";
    private static final String CLUSTER = "compose-cluster.yaml";
    private static final String CLUSTER_URI = "epona://127.0.0.1:7667,127.0.0.1:7677,127.0.0.1:7687";

    /** Without systemd, nothing else runs the health checks. The host has no cgroup controller for a memory limit. */
    private static final String SERVE = """
            sed -i /mem_limit/d "$1"/compose/*.yaml
            printf '%s\\n' '[containers]' "env = ['PATH=/usr/local/bin:/usr/bin', 'JAVA_TOOL_OPTIONS=$2']" \\
                >/etc/containers/containers.conf.d/quick-start.conf
            while sleep 2; do podman ps --quiet | xargs -rn1 podman healthcheck run || true; done &>/dev/null &
            """;

    private static final String QUICK_START = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private static PodmanImage image;
    private static IsolatedHost host;

    @RegisterExtension
    private final ManualSections manual = new ManualSections();

    @BeforeAll
    static void build(@TempDir Path directory) throws Exception {
        ShellCommand.assumeInstalled("docker-compose");
        image = PodmanImage.build(directory);
        host = image.host();
        host.run(SERVE, image.home(), QUICK_START);
    }

    @AfterAll
    static void removeImage() {
        if (image != null) {
            image.close();
        }
    }

    @AfterEach
    void removeContainers() throws Exception {
        image.reset();
    }

    @Test
    @Follows("containers.md#Image")
    void shouldKeepItsMessagesInTheVolume() throws Exception {
        host.run(manual.block("Image", 1));
        host.await("podman healthcheck run epona");
        host.run(manual.block("Image", 2));
        epona("send queue://orders --count 3", "epona://127.0.0.1");

        assertEquals(List.of("epona", "0"), host.run("podman stop epona; podman wait epona"), "graceful shutdown");
        host.run("podman rm epona\n" + manual.block("Image", 1));

        host.await("podman healthcheck run epona");
        assertEquals(3, receive(3, "epona://127.0.0.1"));
    }

    @Test
    @Follows("containers.md#" + SECURED)
    void shouldPublishTheBrokerAndTheConsoleThatInitHasSetUp() throws Exception {
        List<String> printed = host.run(manual.block(SECURED, 1));
        assertTrue(printed.contains("  epona run --config broker/epona.properties"), printed::toString);
        host.await("podman healthcheck run epona");

        host.run(manual.block(SECURED, 2));

        epona(
                "send queue://app.orders --count 1 --user app --password-file app.password",
                "epona+tls://127.0.0.1?tlsTrust=authority.pem");
        host.run("""
                curl --fail --cacert authority.pem --user "admin:$(<admin.password)" https://127.0.0.1:7668/
                [ "$(curl --cacert authority.pem -o /dev/null -w '%{http_code}' https://127.0.0.1:7668/metrics)" = 401 ]""");
    }

    @Test
    void shouldRunOnJava25() throws Exception {
        assertLinesMatch(List.of("Epona .* on Java 25"), host.run("podman run --rm $1 --version", PodmanImage.NAME));
    }

    @Test
    void shouldRefuseToServeEverybodyUnlessItIsToldTo() throws Exception {
        host.run(
                "podman run --rm $1 >refusal 2>&1 && exit 1; [ $? = 3 ] && grep EPONA_ANONYMOUS=true refusal",
                PodmanImage.NAME);
    }

    @Test
    void shouldServeUnderAUserIdThatTheImageDoesNotKnow() throws Exception {
        // Podman would give a new volume to the container's user, so this uses the directory of the image.
        host.run(
                "podman run -d --name epona -e EPONA_ANONYMOUS=true --user 1000680000:0 --passwd=false --image-volume=ignore $1",
                PodmanImage.NAME);

        host.await("podman healthcheck run epona");
    }

    @Test
    void shouldServeWithTheGateways() throws Exception {
        up("compose.yaml", "-f gateways.yaml");

        epona("send queue://orders --count 100", "epona://127.0.0.1");
        host.run("""
                exec 3<>/dev/tcp/127.0.0.1/61613 4<>/dev/tcp/127.0.0.1/5672
                printf 'CONNECT\\naccept-version:1.2\\nhost:epona\\n\\n\\0' >&3
                printf 'AMQP\\3\\1\\0\\0' >&4
                [ "$(head -c 9 <&3) $(head -c 4 <&4)" = 'CONNECTED AMQP' ]""");
    }

    @Test
    @Follows("containers.md#Reach the shards from the host")
    void shouldJoinShardsThatTheHostReachesByItsHostsFile() throws Exception {
        host.run("echo \"$1\" >>/etc/hosts", manual.block("Reach the shards from the host", 1));
        host.run(
                "echo \"$1\" >/etc/containers/containers.conf.d/hosts.conf",
                manual.block("Reach the shards from the host", 2));

        up("compose.yaml", "--profile shards-2");

        host.run("podman exec epona-epona-1 epona shards move 'queue://orders.#' --to 1");
        epona("send queue://orders.eu --count 3", "epona://127.0.0.1");
    }

    @Test
    void shouldStartAStandbyThatTakesOverWithTheMessages() throws Exception {
        up("compose-standby.yaml", "");
        epona("send queue://orders --count 100", "epona://127.0.0.1:7667,127.0.0.1:7677");
        host.await("podman exec epona-standby-epona-b-1 epona site status");

        host.run("podman exec epona-standby-epona-b-1 epona site switchover");

        awaitHealthy();
        assertEquals(100, receive(100, "epona://127.0.0.1:7677"));
    }

    /** Docker gives a starting container the lowest free address. */
    @Test
    void shouldFormAClusterThatSurvivesASwapOfAddresses() throws Exception {
        up(CLUSTER, "");
        epona("send queue://orders --count 100", CLUSTER_URI);

        host.run("""
                followers=() addresses=()
                for name in $(podman ps --format '{{.Names}}'); do
                    if [[ $(podman exec $name bash /opt/epona/lib/healthy.sh) == *follower* ]]; then
                        followers+=($name)
                        addresses+=($(podman inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' $name))
                    fi
                done
                podman stop ${followers[@]}
                for i in 0 1; do
                    name=${followers[i]} service=${followers[i]#epona-cluster-}
                    podman network disconnect epona-cluster_default $name
                    podman network connect --ip ${addresses[1 - i]} --alias ${service%-1} epona-cluster_default $name
                done
                podman start ${followers[@]}""");

        awaitHealthy();
        epona("send queue://orders --count 100", CLUSTER_URI);
        assertEquals(200, receive(200, CLUSTER_URI));
    }

    /** Starts the services of a file with the image that is already built, and waits until they are healthy. */
    private static void up(String file, String options) throws IOException, InterruptedException {
        host.run("""
                cd "$1/compose"
                export DOCKER_HOST=unix:///run/engine.sock
                podman system service --time 0 $DOCKER_HOST &>/run/engine.log &
                trap "kill $!; wait $! || true" EXIT
                curl --silent --retry 30 --retry-delay 1 --retry-all-errors --unix-socket /run/engine.sock localhost/_ping
                docker-compose -f $2 $3 config --images | xargs podman tag $4
                docker-compose -f $2 $3 up --no-build --pull never --wait""", image.home(), file, options, PodmanImage.NAME);
    }

    private static void awaitHealthy() throws IOException, InterruptedException {
        host.await("podman ps --all --quiet | xargs -n1 podman healthcheck run");
    }

    private static int receive(int count, String uri) throws IOException, InterruptedException {
        return epona("receive queue://orders --timeout 30000 --count " + count, uri)
                .size();
    }

    private static List<String> epona(String command, String uri) throws IOException, InterruptedException {
        return host.run(
                "\"$1/bin/java\" $2 -cp \"$3/lib/*\" io.epona.server.cli.EponaCli $4 --url \"$5\"",
                System.getProperty("java.home"),
                QUICK_START,
                image.home(),
                command,
                uri + (uri.contains("?") ? "&" : "?") + "connectTimeoutMs=30000");
    }
}
