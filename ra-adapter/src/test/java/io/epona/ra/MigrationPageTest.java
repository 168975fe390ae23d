package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.destination.EponaQueue;
import io.epona.testing.Extended;
import io.epona.testing.ManualBlock;
import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.MessageDriven;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.resource.spi.InvalidPropertyException;
import java.beans.PropertyEditor;
import java.beans.PropertyEditorManager;
import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and deploys the examples of the manual's page "Move an existing Jakarta EE application". */
@Extended
class MigrationPageTest {
    private static final int TIMEOUT_S = 20;
    private static final Path PAGES = Path.of("../docs/migration");
    private static final String PAGE = "jakarta-ee.md";
    private static final String HEAD = "package com.acme; import jakarta.ejb.*; import jakarta.jms.*;\n";
    private static final String OUTPUT = "public java.util.Queue<String> output; @Override";

    private final BlockingQueue<String> output = new LinkedBlockingQueue<>();

    @TempDir
    private Path classes;

    private URLClassLoader application;
    private LocalBroker broker;
    private FakeApplicationServer server;

    @BeforeEach
    void start() throws Exception {
        application = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader());
        broker = LocalBroker.inMemory(0);
        FakeServerJndi.install();
    }

    @AfterEach
    void stop() throws IOException {
        if (server != null) {
            server.close();
        }
        broker.close();
        application.close();
        FakeServerJndi.uninstall();
    }

    @Test
    void shouldDeliverAnOrderToTheBeanForArtemis() throws Exception {
        String url = block("objectClasses=").replace("epona://broker1:7667", broker.uri());

        EponaActivationSpec spec = deployOrderListener(url);

        assertEquals("two horses", output.poll(TIMEOUT_S, TimeUnit.SECONDS));
        assertEquals(4, spec.getMaxSessions());
    }

    @Test
    void shouldDeadLetterAnOrderWhoseClassIsNotAllowed() throws Exception {
        deployOrderListener(broker.uri());

        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            Message dead = context.createConsumer(new EponaQueue("DLQ.orders")).receive(TIMEOUT_S * 1_000L);
            assertNotNull(dead);
            assertEquals(10, dead.getIntProperty("JMS_Epona_DeliveryCount"));
        }
        assertEquals(List.of(), List.copyOf(output));
    }

    @Test
    void shouldRejectTheBeanForIbmMq() throws Exception {
        Class<?> bean = compile("InvoiceListener", block("class InvoiceListener"));

        String error = assertThrows(InvalidPropertyException.class, () -> deploy(bean, broker.uri()))
                .getMessage();

        assertTrue(error.startsWith(block("no such activation property")), error);
    }

    @Test
    void shouldDeliverToTheBeanForIbmMqWithoutItsQueueManager() throws Exception {
        String source = block("class InvoiceListener").replaceFirst(".*queueManager.*", "");

        deploy(compile("InvoiceListener", source), broker.uri());
        send("INVOICES", "first");

        assertEquals("an invoice has arrived", output.poll(TIMEOUT_S, TimeUnit.SECONDS));
    }

    /** {@code CutOverSystemTest} runs every command of that page. */
    @Test
    void shouldHaveOnlyCommandsOfTheCutOver() throws IOException {
        List<String> commands = commands(PAGE);

        assertFalse(commands.isEmpty());
        assertTrue(commands("cut-over.md").containsAll(commands), commands::toString);
    }

    private static List<String> commands(String page) throws IOException {
        return ManualBlock.readAll(PAGES, page).stream()
                .filter(ManualBlock::hasCommands)
                .map(ManualBlock::text)
                .toList();
    }

    private static String block(String part) throws IOException {
        return ManualBlock.readAll(PAGES, PAGE).stream()
                .map(ManualBlock::text)
                .filter(text -> text.contains(part))
                .findFirst()
                .orElseThrow();
    }

    private EponaActivationSpec deployOrderListener(String url) throws Exception {
        FakeServerJndi.bind("java:/jms/queue/orders", new EponaQueue("orders"));
        Class<?> order = compile("Order", block("record Order"));
        Object status = application.loadClass("com.acme.Order$Status").getEnumConstants()[0];
        send("orders", (Serializable) order.getConstructors()[0].newInstance("two horses", status, new Timestamp(0)));
        return deploy(compile("OrderListener", block("class OrderListener")), url);
    }

    private void send(String queue, Serializable body) {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.createProducer().send(new EponaQueue(queue), body);
        }
    }

    private Class<?> compile(String name, String code) throws Exception {
        String program = HEAD + code.replace("@Override", OUTPUT).replace("System.out.println", "output.add");
        Path source = Files.writeString(classes.resolve(name + ".java"), program);
        String classPath = classes + System.getProperty("path.separator") + System.getProperty("java.class.path");
        String[] arguments = {"-proc:none", "-cp", classPath, "-d", classes.toString(), source.toString()};
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
        return application.loadClass("com.acme." + name);
    }

    private EponaActivationSpec deploy(Class<?> type, String url) throws Exception {
        MessageListener listener = (MessageListener) type.getConstructor().newInstance();
        type.getField("output").set(listener, output);
        FakeEndpointFactory bean = new FakeEndpointFactory(null, 100, message -> {
            Thread.currentThread().setContextClassLoader(application);
            listener.onMessage(message);
        });
        bean.declare(type, type.getSimpleName());
        server = FakeApplicationServer.start(url);
        EponaActivationSpec spec = new EponaActivationSpec();
        spec.setResourceAdapter(server.adapter());
        for (ActivationConfigProperty property :
                type.getAnnotation(MessageDriven.class).activationConfig()) {
            set(spec, property);
        }
        server.adapter().endpointActivation(bean, spec);
        return spec;
    }

    /** Drops a property that has no setter, as a server does. */
    private static void set(EponaActivationSpec spec, ActivationConfigProperty property) throws Exception {
        String name = property.propertyName();
        for (Method method : EponaActivationSpec.class.getMethods()) {
            if (method.getName().equals("set" + Character.toUpperCase(name.charAt(0)) + name.substring(1))) {
                PropertyEditor editor = PropertyEditorManager.findEditor(method.getParameterTypes()[0]);
                editor.setAsText(property.propertyValue());
                method.invoke(spec, editor.getValue());
            }
        }
    }
}
