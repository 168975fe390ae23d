package io.epona.wildfly;

import java.lang.reflect.InvocationTargetException;
import java.util.HashMap;
import java.util.Map;
import org.jboss.as.ee.component.InjectionSource;
import org.jboss.as.ee.component.LookupInjectionSource;
import org.jboss.as.naming.ImmediateManagedReferenceFactory;
import org.jboss.as.naming.ManagedReferenceFactory;
import org.jboss.as.server.deployment.DeploymentPhaseContext;
import org.jboss.as.server.deployment.DeploymentUnitProcessingException;
import org.jboss.msc.service.ServiceBuilder;

/**
 * Supplies the object of one definition. The binding depends on Epona's connection factory, so it waits for the adapter
 * and restarts with it. The adapter is a deployment, whose classes a module can reach only by reflection.
 */
@SuppressWarnings("deprecation") // The server's InjectionSource is declared with the deprecated Injector.
final class WildFlyJmsDefinitionSource extends InjectionSource {
    private static final String FACTORY = "java:/jms/epona";

    private final String method;
    private final Map<String, Object> elements;

    WildFlyJmsDefinitionSource(String method, Map<String, Object> elements) {
        this.method = method;
        this.elements = elements;
    }

    @Override
    public void getResourceValue(
            ResolutionContext context,
            ServiceBuilder<?> binder,
            DeploymentPhaseContext phase,
            org.jboss.msc.inject.Injector<ManagedReferenceFactory> target)
            throws DeploymentUnitProcessingException {
        Map<String, Object> definition = new HashMap<>(elements);
        definition.put("application", context.getApplicationName());
        definition.put("module", context.getModuleName());
        definition.put("component", context.getComponentName());
        new LookupInjectionSource(FACTORY)
                .getResourceValue(context, binder, phase, new org.jboss.msc.inject.Injector<>() {
                    @Override
                    public void inject(ManagedReferenceFactory factory) {
                        Object defined = define(factory.getReference().getInstance(), definition);
                        target.inject(new ImmediateManagedReferenceFactory(defined));
                    }

                    @Override
                    public void uninject() {
                        target.uninject();
                    }
                });
    }

    private Object define(Object factory, Map<String, Object> definition) {
        try {
            return Class.forName(
                            "io.epona.ra.Definitions", true, factory.getClass().getClassLoader())
                    .getMethod(method, Object.class, Map.class)
                    .invoke(null, factory, definition);
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(e.getCause().getMessage(), e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "not a connection factory of this version of Epona: run install.sh again: name=" + FACTORY, e);
        }
    }

    /** The server accepts a repeated definition of a name only if it is equal. */
    @Override
    public boolean equals(Object other) {
        return other instanceof WildFlyJmsDefinitionSource that && elements.equals(that.elements);
    }

    @Override
    public int hashCode() {
        return elements.hashCode();
    }
}
