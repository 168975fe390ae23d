package io.epona.demo.appserver;

import io.epona.harness.Jdk;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The database of the sample application. Others may have it open at the same time.
 *
 * @param driver the archive of H2
 * @param file where it is
 */
record OrdersDatabase(Path driver, Path file) {
    /** The first process to open the database serves the others, on loopback only. */
    static final String LOOPBACK = "-Dh2.bindAddress=127.0.0.1";

    private static final String USER = "sa";

    void create() throws IOException, InterruptedException {
        execute("CREATE TABLE orders (id VARCHAR(40))");
    }

    /** Returns what the database's shell prints. */
    String execute(String statement) throws IOException, InterruptedException {
        String java = Jdk.tool("java");
        String url = "jdbc:h2:file:" + file + ";AUTO_SERVER=TRUE";
        return ApplicationServerProcess.run(new ProcessBuilder(
                java,
                LOOPBACK,
                "-cp",
                driver.toString(),
                "org.h2.tools.Shell",
                "-url",
                url,
                "-user",
                USER,
                "-password",
                USER,
                "-sql",
                statement));
    }
}
