package io.epona.stomp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.ErrorCode;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/** A STOMP client that writes exactly what a test says, and leaves headers escaped. */
final class RawClient implements AutoCloseable {
    static final int WAIT_MS = 30_000;

    private final Socket socket;
    private final InputStream in;
    private boolean isWebSocket;

    record Reply(String command, Map<String, String> headers, byte[] body) {
        String header(String name) {
            return headers.get(name);
        }

        String text() {
            return new String(body, StandardCharsets.UTF_8);
        }
    }

    RawClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(WAIT_MS);
        socket.setTcpNoDelay(true);
        this.in = new BufferedInputStream(socket.getInputStream());
    }

    RawClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    /** Opens a WebSocket. Each later write is one message. */
    RawClient upgrade() throws IOException {
        write("GET / HTTP/1.1\r\nHost: h\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n");
        String line = readLine();
        assertTrue(line.startsWith("HTTP/1.1 101"), line);
        while (!line.isBlank()) {
            line = readLine();
        }
        isWebSocket = true;
        return this;
    }

    /** Connects with STOMP 1.2, unless the headers say otherwise. */
    RawClient connect(String... headers) throws IOException {
        write("CONNECT\n" + lines(headers) + "accept-version:1.2\n\n\0").expect("CONNECTED");
        return this;
    }

    static String frame(String command, String body, String... headers) {
        return command + "\n" + lines(headers) + "\n" + body + "\0";
    }

    private static String lines(String... headers) {
        return headers.length == 0 ? "" : String.join("\n", headers) + "\n";
    }

    RawClient write(String text) throws IOException {
        return write(text.getBytes(StandardCharsets.UTF_8));
    }

    RawClient write(byte[] bytes) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        if (isWebSocket) {
            // A final binary frame with a length of 16 bits, and a mask of zeros.
            out.write(
                    new byte[] {(byte) 0x82, (byte) 0xFE, (byte) (bytes.length >> 8), (byte) bytes.length, 0, 0, 0, 0});
        }
        out.write(bytes);
        out.writeTo(socket.getOutputStream());
        return this;
    }

    /** Writes a frame without a body. */
    RawClient post(String command, String... headers) throws IOException {
        return write(frame(command, "", headers));
    }

    /** Writes a frame without a body, and expects its receipt next. */
    RawClient call(String command, String... headers) throws IOException {
        write(frame(command + "\nreceipt:call", "", headers));
        assertEquals("call", expect("RECEIPT").header("receipt-id"));
        return this;
    }

    /** Sends a message, and expects its receipt next. */
    RawClient send(String destination, String body, String... headers) throws IOException {
        write(frame("SEND\nreceipt:send\ndestination:" + destination, body, headers));
        assertEquals("send", expect("RECEIPT").header("receipt-id"));
        return this;
    }

    RawClient subscribe(String destination, String... headers) throws IOException {
        write(frame("SUBSCRIBE\n" + lines(headers) + "receipt:subscribe\nid:0\ndestination:" + destination, ""));
        expect("RECEIPT");
        return this;
    }

    Reply message(String body) throws IOException {
        Reply message = expect("MESSAGE");
        assertEquals(body, message.text());
        return message;
    }

    void messages(String... bodies) throws IOException {
        for (String body : bodies) {
            message(body);
        }
    }

    Reply expect(String command) throws IOException {
        Reply reply = read();
        assertEquals(command, reply.command(), reply.headers().toString());
        return reply;
    }

    /** Expects an error, and then the end of the stream. */
    Reply expectError(ErrorCode code) throws IOException {
        Reply error = expect("ERROR");
        assertTrue(error.text().startsWith(code.label()), error.text());
        assertEquals(-1, in.read());
        return error;
    }

    Reply read() throws IOException {
        if (isWebSocket) {
            int length = in.readNBytes(2)[1];
            in.skipNBytes(length == 126 ? Short.BYTES : length == 127 ? Long.BYTES : 0);
        }
        String command = readLine();
        while (command.isEmpty()) {
            command = readLine();
        }
        Map<String, String> headers = new HashMap<>();
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            String[] parts = line.split(":", 2);
            assertNull(headers.put(parts[0], parts[1]), line);
        }
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.writeBytes(in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0"))));
        body.writeBytes(readUntil(0));
        return new Reply(command, headers, body.toByteArray());
    }

    String readLine() throws IOException {
        return new String(readUntil('\n'), StandardCharsets.UTF_8);
    }

    private byte[] readUntil(int end) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int next = in.read(); next != end; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the broker has closed the connection");
            }
            bytes.write(next);
        }
        return bytes.toByteArray();
    }

    String readToEnd() throws IOException {
        return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
