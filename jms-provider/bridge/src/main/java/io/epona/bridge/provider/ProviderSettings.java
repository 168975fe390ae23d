package io.epona.bridge.provider;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.naming.Context;

/**
 * How to reach a broker.
 *
 * @param url null with JNDI
 * @param user null for none
 * @param classPath jars, and directories of jars; empty for Epona
 * @param jndi the environment of an initial context; empty for none
 * @param factory the JNDI name of the connection factory, or else its class; null to detect the class
 * @param deserializes whether object bodies may be deserialized if the client gives no access to their bytes
 * @param assumesNoBody whether a plain message of a JMS 1.1 client, which cannot be asked, is taken to have no body
 */
public record ProviderSettings(
        String url,
        String user,
        String password,
        List<Path> classPath,
        Map<String, String> jndi,
        String factory,
        boolean deserializes,
        boolean assumesNoBody) {

    /** With these settings, a message that may have a hidden body is parked. */
    public ProviderSettings(
            String url,
            String user,
            String password,
            List<Path> classPath,
            Map<String, String> jndi,
            String factory,
            boolean deserializes) {
        this(url, user, password, classPath, jndi, factory, deserializes, false);
    }
    /** Copies the collections. */
    public ProviderSettings {
        classPath = List.copyOf(classPath);
        jndi = Map.copyOf(jndi);
    }

    /** Whether the broker is an Epona, for which the bridge has its own client. */
    public boolean isEpona() {
        return classPath.isEmpty() && jndi.isEmpty() && factory == null;
    }

    /** Identifies the broker, whatever the URL's options. May contain a password. */
    public String address() {
        return url != null ? url.replaceAll("\\?[^,)]*", "") : jndi.get(Context.PROVIDER_URL) + " " + factory;
    }

    /** Omits the password, and the URL, which may have one too. */
    @Override
    public String toString() {
        return "user=" + user;
    }
}
