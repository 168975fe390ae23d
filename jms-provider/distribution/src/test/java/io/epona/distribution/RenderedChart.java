package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.distribution.ContainerSpec.Mount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The manifests of a release, by default {@code epona}, in the namespace {@code messaging}, read as Kubernetes reads
 * them.
 */
record RenderedChart(List<YamlNode> manifests) {
    /** The values without which the chart does not install. */
    static final String REQUIRED = "image.repository=epona,users.secret=epona-users,tls.secret=epona-tls";

    /** From a namespace's range, as OpenShift assigns it to a pod without a user id or {@code fsGroup}. */
    private static final String ASSIGNED_ID = "1000680000";

    private static final String CHART =
            Path.of("src/main/archive/helm/epona").toAbsolutePath().toString();

    /** Runs {@code helm lint} or {@code helm template}, neither of which contacts a cluster. */
    static ShellCommand helm(Path directory, String command, String values) throws IOException {
        return helm(directory, command, "epona", values);
    }

    private static ShellCommand helm(Path directory, String command, String release, String values) throws IOException {
        ShellCommand.assumeInstalled("helm");
        List<String> words = new ArrayList<>(List.of("helm", command, command.equals("lint") ? "--strict" : release));
        words.addAll(List.of(CHART, "--namespace=messaging", "--kube-version=1.28.0", "--set=" + values));
        return ShellCommand.start(directory, Map.of(), words.toArray(new String[0]));
    }

    static RenderedChart of(Path directory, String values) throws IOException, InterruptedException {
        return of(directory, "epona", values);
    }

    static RenderedChart of(Path directory, String release, String values) throws IOException, InterruptedException {
        try (ShellCommand helm = helm(directory, "template", release, values)) {
            assertEquals(0, helm.exitCode(), () -> helm.err().toString());
            return new RenderedChart(YamlNode.documents(helm.out()));
        }
    }

    List<YamlNode> all(String kind) {
        return manifests.stream().filter(each -> each.text("kind").equals(kind)).toList();
    }

    YamlNode statefulSet() {
        return all("StatefulSet").getFirst().at("spec");
    }

    YamlNode pod() {
        return statefulSet().at("template", "spec");
    }

    YamlNode container() {
        return pod().at("containers").items().getFirst();
    }

    int replicas() {
        return Integer.parseInt(statefulSet().text("replicas"));
    }

    String uri() {
        return all("ConfigMap").getFirst().text("data", "uri");
    }

    /** The number of a named port of the container. */
    String port(String name) {
        return container().at("ports").named(name).text("containerPort");
    }

    String podName(int index) {
        return all("StatefulSet").getFirst().text("metadata", "name") + "-" + index;
    }

    /** The DNS name of the Service that selects one pod. */
    String serviceName(int index) {
        Map<String, String> labels =
                statefulSet().at("template", "metadata", "labels").texts();
        labels.put("statefulset.kubernetes.io/pod-name", podName(index));
        List<YamlNode> services = all("Service").stream()
                .filter(service -> !service.at("spec", "clusterIP").isPresent())
                .filter(service -> service.at("spec", "selector").texts().equals(labels))
                .toList();
        assertEquals(1, services.size(), labels::toString);
        YamlNode port = services.getFirst().at("spec", "ports").items().getFirst();
        assertEquals(port(port.text("targetPort")), port.text("port"), "the sandbox does not translate ports");
        return services.getFirst().text("metadata", "name") + ".messaging.svc";
    }

    /** The template of the pod that joins the shards. */
    YamlNode joinPod() {
        return all("Job").getFirst().at("spec", "template");
    }

    /**
     * Prepares the volumes of a new pod.
     *
     * @param directory has a subdirectory for each Secret, and keeps the volumes
     */
    ContainerSpec spec(int index, Path directory) throws IOException, InterruptedException {
        Map<String, String> environment = new LinkedHashMap<>();
        for (YamlNode variable : container().at("env").items()) {
            environment.put(variable.text("name"), value(variable, index, directory));
        }
        List<String> command =
                container().at("command").items().stream().map(YamlNode::text).toList();
        List<String> arguments = new ArrayList<>();
        container().at("args").items().forEach(argument -> arguments.add(argument.text()));
        environment.forEach((name, value) -> arguments.replaceAll(each -> each.replace("$(" + name + ")", value)));
        List<Mount> mounts = new ArrayList<>();
        // Container runtimes give this to every pod.
        mounts.add(Mount.tmpfs("size=64m", "/dev/shm"));
        for (YamlNode mount : container().at("volumeMounts").items()) {
            mounts.add(mount(mount.text("name"), mount.text("mountPath"), index, directory));
        }
        return new ContainerSpec(
                podName(index) + "." + statefulSet().text("serviceName") + ".messaging.svc.cluster.local",
                String.join(":", id("runAsUser", ASSIGNED_ID), id("runAsGroup", "0"), id("fsGroup", ASSIGNED_ID)),
                command,
                arguments,
                environment,
                mounts);
    }

    private String value(YamlNode variable, int index, Path directory) throws IOException {
        YamlNode secret = variable.at("valueFrom", "secretKeyRef");
        if (secret.isPresent()) {
            return Files.readString(directory.resolve(secret.text("name")).resolve(secret.text("key")));
        } else if (variable.at("valueFrom", "configMapKeyRef").isPresent()) {
            YamlNode reference = variable.at("valueFrom", "configMapKeyRef");
            return all("ConfigMap").stream()
                    .filter(map -> map.text("metadata", "name").equals(reference.text("name")))
                    .map(map -> map.text("data", reference.text("key")))
                    .findFirst()
                    .orElse("");
        } else if (variable.at("valueFrom").isPresent()) {
            assertEquals(
                    "metadata.labels['apps.kubernetes.io/pod-index']",
                    variable.text("valueFrom", "fieldRef", "fieldPath"));
            return Integer.toString(index);
        }
        return variable.text("value");
    }

    private String id(String key, String assigned) {
        return pod().at("securityContext").texts().getOrDefault(key, assigned);
    }

    private Mount mount(String name, String target, int index, Path directory)
            throws IOException, InterruptedException {
        YamlNode volume = pod().at("volumes").named(name);
        if (volume.at("emptyDir", "medium").isPresent()) {
            return Mount.tmpfs("size=" + volume.text("emptyDir", "sizeLimit").replace("i", ""), target);
        } else if (volume.at("emptyDir").isPresent()) {
            Path empty = Files.createTempDirectory(directory, name);
            applyFsGroup(empty, "chmod 2777 \"$0\"");
            return Mount.writable(empty, target);
        } else if (volume.at("secret").isPresent()) {
            Path secret = directory.resolve(volume.text("secret", "secretName"));
            String mode = Integer.toOctalString(Integer.parseInt(volume.text("secret", "defaultMode")));
            applyFsGroup(secret, "chmod " + mode + " \"$0\"/*");
            return Mount.readOnly(secret, target);
        }
        Path files = Files.createDirectories(directory.resolve(name + "-" + podName(index)));
        if (volume.at("downwardAPI").isPresent()) {
            for (YamlNode item : volume.at("downwardAPI", "items").items()) {
                String key =
                        item.text("fieldRef", "fieldPath").replaceFirst("^metadata\\.annotations\\['(.*)']$", "$1");
                Files.writeString(
                        files.resolve(item.text("path")),
                        statefulSet().text("template", "metadata", "annotations", key));
            }
            return Mount.readOnly(files, target);
        }
        assertTrue(
                statefulSet().at("volumeClaimTemplates").items().stream()
                        .anyMatch(claim -> claim.text("metadata", "name").equals(name)),
                name);
        applyFsGroup(files, "chmod -R g+rwX \"$0\"; chmod 2770 \"$0\"; mkdir -p -m 700 \"$0/lost+found\"");
        return Mount.writable(files, target);
    }

    private void applyFsGroup(Path volume, String script) throws IOException, InterruptedException {
        String group = id("fsGroup", ASSIGNED_ID);
        ShellCommand.run(volume.getParent(), "sh", "-ec", "chgrp -R $1 \"$0\"; " + script, volume.toString(), group);
    }
}
