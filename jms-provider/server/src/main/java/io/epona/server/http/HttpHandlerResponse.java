package io.epona.server.http;

import io.epona.protocol.report.ReportType;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.TextSink;
import jakarta.jms.JMSException;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;

/** An HTTP response as returned by a handler. Its body is generated while it is sent. */
public record HttpHandlerResponse(int status, String type, Body content, Map<String, String> headers) {
    private static final int OK = 200;
    private static final String JSON = "application/json";

    /** Generates a response body, once, on the handler's thread. Writes block while the client is slow. */
    @FunctionalInterface
    public interface Body {
        void writeTo(OutputStream out) throws IOException, JMSException;
    }

    /** Generates the rows of a listing one at a time. */
    @FunctionalInterface
    public interface Listing {
        /** @return the fields that follow the rows, such as a total */
        Map<String, Object> forEachRow(Consumer<Object> rows) throws IOException, JMSException;
    }

    public HttpHandlerResponse(int status, String type, byte[] body, Map<String, String> headers) {
        this(status, type, out -> out.write(body), headers);
    }

    /** @param value of a type that {@link JsonWriter#write} accepts */
    public static HttpHandlerResponse json(Object value) {
        return json(OK, value);
    }

    private static HttpHandlerResponse json(int status, Object value) {
        Body body = out -> {
            Writer writer = writer(out);
            JsonWriter.write(value, writer::write);
            writer.append('\n').flush();
        };
        return new HttpHandlerResponse(status, JSON, body, Map.of());
    }

    /** A JSON object with the array {@code rows}, of which only one is in memory at a time. */
    public static HttpHandlerResponse rows(Listing listing) {
        return new HttpHandlerResponse(OK, JSON, out -> writeRows(listing, writer(out)), Map.of());
    }

    /** The rows of one of the broker's reports, fetched page by page as the client reads them. */
    public static HttpHandlerResponse report(HttpUserBrokerConnection connection, ReportType<?> report, String about) {
        return rows(rows -> {
            connection.admin().forEachRow(report.name(), about, rows::accept);
            return Map.of();
        });
    }

    private static void writeRows(Listing listing, Writer writer) throws IOException, JMSException {
        TextSink out = writer::write;
        out.write("{\"rows\":[");
        String[] separator = {""};
        Map<String, Object> summary = listing.forEachRow(row -> {
            try {
                out.write(separator[0]);
                JsonWriter.write(row, out);
                separator[0] = ",";
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        out.write("]");
        for (Map.Entry<String, Object> field : summary.entrySet()) {
            out.write(",");
            JsonWriter.writeMember(field.getKey(), field.getValue(), out);
        }
        writer.append("}\n").flush();
    }

    /** Buffered, because an {@link OutputStreamWriter} alone copies each string as a whole. */
    private static Writer writer(OutputStream out) {
        return new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8));
    }

    /** An error response with a one-line message. */
    static HttpHandlerResponse error(int status, String problem) {
        return json(status, Map.of("error", problem));
    }

    HttpHandlerResponse with(String header, String value) {
        Map<String, String> more = new LinkedHashMap<>(headers);
        more.put(header, value);
        return new HttpHandlerResponse(status, type, content, more);
    }
}
