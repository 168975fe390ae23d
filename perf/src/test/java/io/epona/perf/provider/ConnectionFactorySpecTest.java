package io.epona.perf.provider;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.ConnectionFactory;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConnectionFactorySpecTest {
    private static final String BEAN = BeanFactory.class.getName();

    private final ClassLoader before = Thread.currentThread().getContextClassLoader();

    @AfterEach
    void restoreContextClassLoader() {
        Thread.currentThread().setContextClassLoader(before);
    }

    @Test
    void shouldPassTheUrlToTheConstructor() throws Exception {
        ConnectionFactory factory = ConnectionFactorySpec.of(
                        List.of(), EponaConnectionFactory.class.getName(), "epona://127.0.0.1:1")
                .create();

        assertEquals(
                "epona://127.0.0.1:1",
                assertInstanceOf(EponaConnectionFactory.class, factory).uri());
    }

    @Test
    void shouldPassUrlAndPropertiesToSetters() throws Exception {
        ConnectionFactorySpec spec = new ConnectionFactorySpec(
                List.of(), BEAN, "x://host", Map.of("prefetch", "7", "async", "true", "imqAddressList", "y"), null);

        BeanFactory factory = assertInstanceOf(BeanFactory.class, spec.create());

        assertEquals(
                Map.of("uri", "x://host", "prefetch", 7, "async", true, "property:imqAddressList", "y"), factory.set());
    }

    @Test
    void shouldLookUpInJndi() throws Exception {
        ConnectionFactorySpec spec = new ConnectionFactorySpec(
                List.of(), BeanContextFactory.class.getName(), "x://host", Map.of("queue.a", "b"), "cf");

        BeanFactory factory = assertInstanceOf(BeanFactory.class, spec.create());

        assertEquals("x://host", factory.set().get("property:java.naming.provider.url"));
        assertEquals("b", factory.set().get("property:queue.a"));
    }

    @Test
    void shouldReportWhatIsMissing() {
        fails("class=x.Y", new ConnectionFactorySpec(List.of(), "x.Y", null, Map.of(), null));
        fails("class=java.lang.Object", new ConnectionFactorySpec(List.of(), "java.lang.Object", null, Map.of(), null));
        fails("setters=", new ConnectionFactorySpec(List.of(), "java.lang.Object", "x", Map.of(), null));
        fails(
                "name=dd",
                new ConnectionFactorySpec(List.of(), BeanContextFactory.class.getName(), null, Map.of(), "dd"));
        fails("EPONA-1014", ConnectionFactorySpec.of(List.of(), EponaConnectionFactory.class.getName(), "http://x"));
    }

    private static void fails(String values, ConnectionFactorySpec spec) {
        ProviderException e = assertThrows(ProviderException.class, spec::create);
        assertTrue(e.getMessage().contains(values), e.getMessage());
    }

    @Test
    void shouldIsolateAProviderFromTheHarness() throws Exception {
        List<Path> jars = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .toList();

        ConnectionFactory factory = ConnectionFactorySpec.of(
                        jars, EponaConnectionFactory.class.getName(), "epona://127.0.0.1:1")
                .create();

        assertFalse(factory instanceof EponaConnectionFactory, "the same class");
        assertEquals(factory.getClass().getClassLoader(), Thread.currentThread().getContextClassLoader());
    }

    @Test
    void shouldNotShowSecrets() {
        Map<String, Object> shown =
                new ConnectionFactorySpec(List.of(), BEAN, null, Map.of("jmsPassword", "x1y2z3"), null).describe();

        assertFalse(shown.toString().contains("x1y2z3"), shown.toString());
    }

    @Test
    void shouldListTheKnownProviders() {
        ProviderException e = assertThrows(ProviderException.class, () -> PresetRegistry.named("x"));

        assertTrue(e.getMessage().contains("known=epona,epona-os,epona-cluster,artemis,"), e.getMessage());
    }
}
