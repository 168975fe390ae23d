package io.epona.server.console;

import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.http.HttpRoute;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Properties;

/** Serves the chart library uPlot from its WebJar, so that the console loads nothing from other hosts. */
final class ChartLibrary {
    private ChartLibrary() {}

    static List<HttpRoute> routes() {
        return List.of(
                new HttpRoute("GET", "/uplot.js", _ -> file("uPlot.esm.js", StaticFile.SCRIPT)),
                new HttpRoute("GET", "/uplot.css", _ -> file("uPlot.min.css", StaticFile.STYLE)));
    }

    private static HttpHandlerResponse file(String name, String type) throws HttpException, IOException {
        Properties jar = new Properties();
        try (InputStream in =
                ChartLibrary.class.getResourceAsStream("/META-INF/maven/org.webjars.npm/uplot/pom.properties")) {
            if (in == null) {
                throw new HttpException(HttpException.NOT_FOUND, "chart library is not on the class path: jar=uplot");
            }
            jar.load(in);
        }
        String resource = "/META-INF/resources/webjars/uplot/" + jar.getProperty("version") + "/dist/" + name;
        return new StaticFile(name, resource, type).response();
    }
}
