package io.epona.ra.inbound;

import io.epona.ra.config.AdapterPropertyValues;
import jakarta.jms.MessageListener;
import jakarta.resource.spi.InvalidPropertyException;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.naming.InitialContext;
import javax.naming.NamingException;

/**
 * Metadata of a bean beyond its activation spec, from the server and the {@code @MessageDriven} annotation.
 *
 * @param name identifies the bean in the server; names its connection and its threads
 * @param mappedName the JNDI name of its destination, by the convention of GlassFish; empty for none
 * @param properties the names of the activation properties in the annotation
 */
public record MdbMetadata(String name, String mappedName, List<String> properties) {
    /** Call during endpoint activation, when the thread has the bean's naming context. */
    public static MdbMetadata of(MessageEndpointFactory endpoints) throws InvalidPropertyException {
        Class<?> type = endpoints.getEndpointClass();
        String ejbName = "";
        String mappedName = "";
        List<String> properties = new ArrayList<>();
        for (Annotation annotation : type == null ? new Annotation[0] : type.getAnnotations()) {
            if (annotation.annotationType().getName().endsWith(".ejb.MessageDriven")) {
                ejbName = (String) read(annotation, "name");
                mappedName = (String) read(annotation, "mappedName");
                for (Object property : (Object[]) read(annotation, "activationConfig")) {
                    properties.add((String) read(property, "propertyName"));
                }
            }
        }
        String name = endpoints.getActivationName();
        if (type != null && (AdapterPropertyValues.isEmpty(name) || isShared(name, endpoints))) {
            name = qualify(ejbName.isEmpty() ? type.getSimpleName() : ejbName);
        }
        return new MdbMetadata(name, mappedName, properties);
    }

    /**
     * Whether all beans have this activation name. In WildFly it is the adapter's name plus the listener interface, and
     * in TomEE the name of the beans' container.
     */
    private static boolean isShared(String activationName, MessageEndpointFactory endpoints) {
        return activationName.endsWith(MessageListener.class.getName())
                || endpoints.getClass().getName().startsWith("org.apache.openejb.");
    }

    /** As in {@code java:global}: application, module if it differs, and bean. */
    private static String qualify(String ejbName) {
        Stream<String> scopes = Stream.of("java:app/AppName", "java:module/ModuleName")
                .map(MdbMetadata::lookUp)
                .filter(Objects::nonNull)
                .distinct();
        return Stream.concat(scopes, Stream.of(ejbName)).collect(Collectors.joining("/"));
    }

    private static String lookUp(String jndiName) {
        try {
            return InitialContext.doLookup(jndiName) instanceof String found ? found : null;
        } catch (NamingException e) {
            return null;
        }
    }

    /** Reflective, because the adapter's class loader need not see the EJB API. */
    private static Object read(Object annotation, String element) throws InvalidPropertyException {
        try {
            Class<?> type = ((Annotation) annotation).annotationType();
            return type.getMethod(element).invoke(annotation);
        } catch (ReflectiveOperationException e) {
            throw new InvalidPropertyException("activation properties cannot be read: element=" + element, e);
        }
    }
}
