package io.epona.perf.appserver;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The web archive that both servers deploy. It declares a bean for each workload, so that none needs a redeployment.
 *
 * @param activation further activation properties of the beans
 */
public record ApplicationArchive(List<AppWorkload> workloads, Map<String, String> activation) {
    /** The queue to which the application sends. */
    static final String OUTPUT = "output";

    private static final String PACKAGE = "io.epona.perf.appserver.application.";
    private static final List<String> CLASSES = List.of(
            "BenchmarkServlet",
            "DatabaseBean",
            "DeliveryTimes",
            "FloorBean",
            "NoOpResource",
            "OrderTable",
            "ReplyBean");
    private static final String SCHEMA = "xmlns='https://jakarta.ee/xml/ns/jakartaee' version='4.0'";

    /** The queues that the application looks up below {@code java:/jms}. */
    List<String> queues() {
        return Stream.concat(Stream.of(OUTPUT), beans().map(AppWorkload::id)).toList();
    }

    private Stream<AppWorkload> beans() {
        return workloads.stream().filter(AppWorkload::hasBean);
    }

    void write(Path file) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            for (String name : CLASSES) {
                String resource = "/" + (PACKAGE + name).replace('.', '/') + ".class";
                zip.putNextEntry(new ZipEntry("WEB-INF/classes" + resource));
                try (InputStream bytes = ApplicationArchive.class.getResourceAsStream(resource)) {
                    bytes.transferTo(zip);
                }
            }
            String beans = element("enterprise-beans", beans().map(this::bean).collect(Collectors.joining()));
            add(zip, "WEB-INF/ejb-jar.xml", "<ejb-jar " + SCHEMA + ">" + beans + "</ejb-jar>");
            add(zip, "WEB-INF/beans.xml", "<beans " + SCHEMA + " bean-discovery-mode='all'/>");
        }
    }

    private static void add(ZipOutputStream zip, String name, String text) throws IOException {
        zip.putNextEntry(new ZipEntry(name));
        zip.write(text.getBytes(StandardCharsets.UTF_8));
    }

    private String bean(AppWorkload workload) {
        Map<String, String> properties = new LinkedHashMap<>(activation);
        properties.put("destinationLookup", "java:/jms/" + workload.id());
        properties.put("destinationType", "jakarta.jms.Queue");
        properties.put("maxSession", Integer.toString(workload.sessions()));
        StringBuilder config = new StringBuilder();
        properties.forEach((name, value) -> config.append(property(name, value)));
        String type = workload.kind() == AppWorkload.Kind.REPLY ? "ReplyBean" : "DatabaseBean";
        return element(
                "message-driven",
                element("ejb-name", workload.id())
                        + element("ejb-class", PACKAGE + type)
                        + element("messaging-type", "jakarta.jms.MessageListener")
                        + element("transaction-type", "Container")
                        + element("activation-config", config.toString()));
    }

    private static String property(String name, String value) {
        String tag = "activation-config-property";
        String escaped = value.replace("&", "&amp;").replace("<", "&lt;");
        return element(tag, element(tag + "-name", name) + element(tag + "-value", escaped));
    }

    private static String element(String tag, String content) {
        return "<" + tag + ">" + content + "</" + tag + ">";
    }
}
