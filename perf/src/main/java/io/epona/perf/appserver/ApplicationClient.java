package io.epona.perf.appserver;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * One HTTP connection to the application's servlet. Unlike the JDK's clients, it never repeats a request, and takes
 * hardly any CPU time from the server. Not thread-safe.
 */
final class ApplicationClient implements AutoCloseable {
    private static final int TIMEOUT_MS = 600_000;
    private static final String LENGTH = "Content-Length: ";

    private final Socket socket;
    private final InputStream in;

    ApplicationClient(int port) throws IOException {
        socket = new Socket("127.0.0.1", port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MS);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Blocks for the response, and returns its numbers. */
    List<Long> post(String path) throws IOException {
        String request = "POST /perf/" + path + " HTTP/1.1\r\nHost: localhost\r\n" + LENGTH + "0\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        String status = readLine();
        if (!status.startsWith("HTTP/1.1 200")) {
            throw new IOException("request failed: path=" + path + " status=" + status);
        }
        int length = 0;
        for (String header = readLine(); !header.isEmpty(); header = readLine()) {
            if (header.startsWith(LENGTH)) {
                length = Integer.parseInt(header.substring(LENGTH.length()));
            }
        }
        String body = new String(in.readNBytes(length), StandardCharsets.US_ASCII);
        return body.lines().map(Long::valueOf).toList();
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("server closed the connection: port=" + socket.getPort());
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
