package io.epona.demo.appserver;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The parameters of the application server demo.
 *
 * @param mainClass the class whose {@code run} command is the broker
 * @param home where the server was unpacked
 * @param configuration the script that configures WildFly
 * @param adapter the resource adapter archive
 * @param application the application archive, which replies to each message in the queue {@code orders}
 * @param orders how many orders are sent
 */
public record ApplicationServerDemoSettings(
        String mainClass, Path home, Path configuration, Path adapter, Path application, int orders) {
    private static final int ORDERS = 1_000;

    /**
     * The settings for the WildFly that the source build has unpacked.
     *
     * @param main the class whose {@code run} command is the broker; its jar must be in the build directory
     * @throws IOException if something is missing
     */
    public static ApplicationServerDemoSettings wildFly(Class<?> main) throws IOException {
        Path module = root(main).resolve("ra-adapter");
        Path target = module.resolve("target");
        return new ApplicationServerDemoSettings(
                main.getName(),
                only(target.resolve("servers"), "wildfly-*"),
                module.resolve("src/test/resources/wildfly.cli"),
                only(target, "epona-ra-*.rar"),
                only(target, "epona-ra-*-sample.jar"),
                ORDERS);
    }

    /**
     * The archive is in {@code jms-provider/server/target}, or, as a Maven dependency, in {@code artifact} below it.
     */
    private static Path root(Class<?> main) throws IOException {
        try {
            Path archive = Path.of(
                    main.getProtectionDomain().getCodeSource().getLocation().toURI());
            Path directory = archive.getParent();
            Path target = directory.endsWith("artifact") ? directory.getParent() : directory;
            return target.resolve("../../..").normalize();
        } catch (URISyntaxException e) {
            throw new IOException("the sources are not found: class=" + main, e);
        }
    }

    /** The file of the directory that fits the pattern. */
    static Path only(Path directory, String pattern) throws IOException {
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, pattern)) {
                for (Path path : found) {
                    return path;
                }
            }
        }
        throw new IOException("not built: directory=" + directory + " file=" + pattern);
    }
}
