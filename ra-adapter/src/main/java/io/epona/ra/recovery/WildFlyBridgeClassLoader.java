package io.epona.ra.recovery;

import java.io.IOException;
import java.io.InputStream;

/**
 * Loads {@link WildFlyMdbXaResource} with access to the WildFly interface that it implements. WildFly exposes that
 * interface only to archives that declare its module, and logs a warning for each of them.
 */
final class WildFlyBridgeClassLoader extends ClassLoader {
    private static final String SERVER_PACKAGE = "org.jboss.tm.";

    /** A string, because the adapter's own class loader cannot load the class. */
    private static final String RESOURCE_CLASS = "io.epona.ra.recovery.WildFlyMdbXaResource";

    private final ClassLoader server;

    private WildFlyBridgeClassLoader(ClassLoader server) {
        super(WildFlyBridgeClassLoader.class.getClassLoader());
        this.server = server;
    }

    /**
     * Returns the class {@link WildFlyMdbXaResource}, or null in other servers.
     *
     * @param server the server's class loader
     */
    static Class<?> namedResource(ClassLoader server) {
        try {
            return new WildFlyBridgeClassLoader(server).loadClass(RESOURCE_CLASS);
        } catch (ClassNotFoundException | NoClassDefFoundError e) {
            return null;
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean isToResolve) throws ClassNotFoundException {
        if (name.startsWith(SERVER_PACKAGE)) {
            return Class.forName(name, false, server);
        }
        return name.equals(RESOURCE_CLASS) ? findClass(name) : super.loadClass(name, isToResolve);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
            byte[] code = file.readAllBytes();
            return defineClass(name, code, 0, code.length, getClass().getProtectionDomain());
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
