package io.epona.demo;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A minimal STOMP 1.2 client, for bodies without NUL. Header values stay escaped. Not thread-safe. */
public final class StompClient implements AutoCloseable {
    /** How long a response may take. */
    public static final int WAIT_MS = 60_000;

    private final Socket socket;
    private final InputStream in;
    private final ByteArrayOutputStream partial = new ByteArrayOutputStream();
    private final ArrayDeque<Map<String, String>> messages = new ArrayDeque<>();

    /** The broker has sent an {@code ERROR} frame. */
    static final class ErrorFrameException extends IOException {
        private static final long serialVersionUID = 1;

        ErrorFrameException(String frame) {
            super(frame);
        }
    }

    /** Connects over this socket, and closes it if that fails. */
    public StompClient(Socket socket, String... headers) throws IOException {
        this.socket = socket;
        try {
            socket.setTcpNoDelay(true);
            in = new BufferedInputStream(socket.getInputStream());
            post("CONNECT\naccept-version:1.2", List.of(headers), "");
            awaitResponse();
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Writes a frame. */
    public void post(String command, List<String> headers, String body) throws IOException {
        StringBuilder frame = new StringBuilder(command).append('\n');
        headers.forEach(header -> frame.append(header).append('\n'));
        socket.getOutputStream().write((frame + "\n" + body + "\0").getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a frame without a body. */
    public void post(String command, String... headers) throws IOException {
        post(command, List.of(headers), "");
    }

    /** Writes a frame without a body, and waits for its receipt. */
    public void call(String command, String... headers) throws IOException {
        post(command + "\nreceipt:call", headers);
        awaitResponse();
    }

    /** Waits for the next frame that is no message. */
    public void awaitResponse() throws IOException {
        for (Map<String, String> frame = read(WAIT_MS); frame.containsKey("subscription"); frame = read(WAIT_MS)) {
            messages.add(frame);
        }
    }

    /** Returns the headers of the next message; null after the timeout. */
    public Map<String, String> receive(int timeoutMs) throws IOException {
        try {
            return messages.isEmpty() ? read(timeoutMs) : messages.remove();
        } catch (SocketTimeoutException _) {
            return null;
        }
    }

    private Map<String, String> read(int timeoutMs) throws IOException {
        socket.setSoTimeout(timeoutMs);
        for (int next = in.read(); next != 0; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the broker has closed the connection");
            }
            partial.write(next);
        }
        String frame = partial.toString(StandardCharsets.UTF_8);
        partial.reset();
        if (frame.startsWith("ERROR")) {
            throw new ErrorFrameException(frame);
        }
        Map<String, String> headers = new HashMap<>();
        frame.lines()
                .skip(1)
                .takeWhile(line -> !line.isEmpty())
                .map(line -> line.split(":", 2))
                .forEach(parts -> headers.put(parts[0], parts[1]));
        return headers;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
