package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.ChildProcess;
import io.epona.server.text.JsonWriter;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A headless Chromium with one open page, controlled through the DevTools protocol. Not thread-safe. */
final class HeadlessBrowser implements AutoCloseable {
    private static final long TIMEOUT_MS = 30_000;
    private static final long START_TIMEOUT_MS = 150_000;
    private static final String LISTENING = "DevTools listening on ws://";
    private static final String NAVIGATED = "Inspected target navigated or closed";
    private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome");

    private final ChildProcess process;
    private final WebSocket socket;
    private final BlockingQueue<String> responses = new LinkedBlockingQueue<>();
    private int count;

    private HeadlessBrowser(ChildProcess process, String address) throws Exception {
        this.process = process;
        HttpClient client = HttpClient.newHttpClient();
        HttpRequest list = HttpRequest.newBuilder(URI.create("http://" + address + "/json/list"))
                .build();
        Map<?, ?> page = ((List<?>) JsonSchemaCheck.parse(
                        client.send(list, BodyHandlers.ofString()).body()))
                .stream()
                        .map(each -> (Map<?, ?>) each)
                        .filter(each -> each.get("type").equals("page"))
                        .findFirst()
                        .orElseThrow();
        socket = client.newWebSocketBuilder()
                .buildAsync(URI.create(page.get("webSocketDebuggerUrl").toString()), new Listener())
                .get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    /** The program, from the system property {@code epona.chromium} or the path. */
    static Optional<Path> program() {
        String named = System.getProperty("epona.chromium");
        Stream<Path> candidates = named != null
                ? Stream.of(Path.of(named))
                : Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                        .flatMap(directory -> NAMES.stream().map(name -> Path.of(directory, name)));
        return candidates.filter(Files::isExecutable).findFirst();
    }

    /** @param profile a temporary directory */
    static HeadlessBrowser start(Path program, Path profile) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                program.toString(),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--no-first-run",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile,
                "about:blank"));
        if (System.getProperty("user.name").equals("root")) {
            // It does not start as root otherwise.
            command.add(1, "--no-sandbox");
        }
        ChildProcess process = ChildProcess.start(new ProcessBuilder(command).redirectErrorStream(true));
        try {
            String address = process.out()
                    .awaitLine(line -> line.startsWith(LISTENING), START_TIMEOUT_MS)
                    .orElseThrow(() -> new AssertionError(
                            "browser did not start: " + process.out().text()))
                    .substring(LISTENING.length());
            return new HeadlessBrowser(process, address.substring(0, address.indexOf('/')));
        } catch (Exception | AssertionError e) {
            process.close();
            throw e;
        }
    }

    /** Reassembles fragmented responses. */
    private final class Listener implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
            text.append(part);
            if (isLast) {
                responses.add(text.toString());
                text.setLength(0);
            }
            from.request(1);
            return null;
        }
    }

    private Map<?, ?> ask(String method, Map<String, ?> parameters) throws IOException, InterruptedException {
        long id = ++count;
        socket.sendText(JsonWriter.of(Map.of("id", id, "method", method, "params", parameters)), true)
                .join();
        while (true) {
            String response = responses.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            assertTrue(response != null, "browser does not answer: method=" + method);
            Map<?, ?> fields = (Map<?, ?>) JsonSchemaCheck.parse(response);
            if (fields.get("id") instanceof Number number && number.longValue() == id) {
                if (method.equals("Runtime.evaluate") && response.contains(NAVIGATED)) {
                    // The page reloads, as the expression or an earlier one has asked it to, so there is no value.
                    return Map.of("result", Map.of());
                }
                assertTrue(fields.containsKey("result"), response);
                return (Map<?, ?>) fields.get("result");
            }
        }
    }

    /** Loads a page from scratch. */
    void open(String url) throws IOException, InterruptedException {
        ask("Page.navigate", Map.of("url", "about:blank"));
        ask("Page.navigate", Map.of("url", url));
        await("document.readyState === 'complete' && location.href !== 'about:blank'");
    }

    /** Makes the browser remember credentials for a console, in place of any earlier ones. */
    void signIn(String url, String user, String password) throws IOException, InterruptedException {
        open(url.replace("//", "//" + user + ":" + password.replace(" ", "%20") + "@") + "api/me?signIn=true");
    }

    /** The value of a JavaScript expression. */
    Object value(String expression) throws IOException, InterruptedException {
        Map<?, ?> response =
                ask("Runtime.evaluate", Map.of("expression", expression, "returnByValue", true, "awaitPromise", true));
        assertTrue(!response.containsKey("exceptionDetails"), () -> expression + " " + response);
        return ((Map<?, ?>) response.get("result")).get("value");
    }

    /** Waits until an expression is true. */
    void await(String expression) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        while (!Boolean.TRUE.equals(value(expression))) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new AssertionError(expression + " is not so: " + value("document.body?.innerText"));
            }
            // Not a timer in the page, which may be reloading.
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    /** Waits until the page shows a text. */
    void awaitText(String text) throws IOException, InterruptedException {
        await("document.body?.innerText.includes(" + JsonWriter.quoted(text) + ")");
    }

    /** Waits until the page no longer shows a text. */
    void awaitNoText(String text) throws IOException, InterruptedException {
        await("!document.body.innerText.includes(" + JsonWriter.quoted(text) + ")");
    }

    /** Waits for a visible button or link with this label, in the open dialog if there is one, and clicks it. */
    void click(String label) throws IOException, InterruptedException {
        await("{ const found = [...(document.querySelector('dialog[open]') ?? document).querySelectorAll('button, a')]"
                + ".find((each) => each.checkVisibility() && !each.ariaDisabled && each.textContent === "
                + JsonWriter.quoted(label) + "); found?.click(); found !== undefined }");
    }

    /** Waits for a visible field, and replaces its text. */
    void fill(String selector, String text) throws IOException, InterruptedException {
        String field = "document.querySelector(" + JsonWriter.quoted(selector) + ")";
        await(field + "?.checkVisibility()");
        value(field + ".focus(), " + field + ".value = ''");
        type(text);
    }

    /** Presses or releases the left mouse button over the middle of an element, which an expression finds. */
    void mouse(String element, boolean isDown) throws IOException, InterruptedException {
        List<?> at = (List<?>) value("{ const box = " + element + ".getBoundingClientRect();"
                + " [Math.round(box.x + box.width / 2), Math.round(box.y + box.height / 2)] }");
        String type = isDown ? "mousePressed" : "mouseReleased";
        ask(
                "Input.dispatchMouseEvent",
                Map.of("type", type, "x", at.get(0), "y", at.get(1), "button", "left", "clickCount", 1));
    }

    /** Waits until the page has completed a refresh that began after this call. */
    void awaitRefresh() throws IOException, InterruptedException {
        value("performance.clearResourceTimings()");
        await("performance.getEntriesByName(new URL('api/me?', location).href).length >= 2");
    }

    /** Presses a key, given its name and the text it produces (empty for none). */
    void press(String key, String text) throws IOException, InterruptedException {
        int code = key.equals("Tab") ? '\t' : key.equals("Enter") ? '\r' : 0;
        ask(
                "Input.dispatchKeyEvent",
                Map.of("type", "keyDown", "key", key, "text", text, "windowsVirtualKeyCode", code));
        ask("Input.dispatchKeyEvent", Map.of("type", "keyUp", "key", key, "windowsVirtualKeyCode", code));
    }

    /** Types into the focused element. */
    void type(String text) throws IOException, InterruptedException {
        ask("Input.insertText", Map.of("text", text));
    }

    /** Sets the viewport width and the light or dark colour scheme. */
    void look(int width, boolean isDark) throws IOException, InterruptedException {
        ask(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", width < 600));
        ask(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(Map.of("name", "prefers-color-scheme", "value", isDark ? "dark" : "light"))));
    }

    /** Takes a screenshot for manual review. */
    void photograph(Path file) throws IOException, InterruptedException {
        Files.createDirectories(file.getParent());
        Files.write(
                file,
                Base64.getDecoder()
                        .decode(ask("Page.captureScreenshot", Map.of())
                                .get("data")
                                .toString()));
    }

    @Override
    public void close() {
        socket.abort();
        process.close();
    }
}
