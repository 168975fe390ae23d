package io.epona.ra.recovery;

import io.epona.ra.outbound.PooledConnectionMetaData;
import java.util.function.Supplier;
import javax.transaction.xa.XAResource;
import org.jboss.tm.XAResourceWrapper;

/**
 * The XA resource of a bean's session in WildFly, whose transaction log stores a connection factory's JNDI name with
 * each branch.
 *
 * <p>After a crash the server looks for each branch in its log. If the broker has already completed an unnamed branch,
 * the server retries forever, with a warning each time. With the name, it knows which resource manager is
 * authoritative.
 *
 * <p>This class and its superclass are public because it has its own class loader; see
 * {@link WildFlyBridgeClassLoader}.
 */
public final class WildFlyMdbXaResource extends MdbXaResource implements XAResourceWrapper {
    private final Supplier<String> name;

    /** @param name supplies the JNDI name of a connection factory for the same broker, or null */
    public WildFlyMdbXaResource(XAResource resource, Supplier<String> name) {
        super(resource);
        this.name = name;
    }

    @Override
    public String getProductName() {
        return PooledConnectionMetaData.NAME;
    }

    @Override
    public String getProductVersion() {
        return PooledConnectionMetaData.VERSION;
    }

    @Override
    public String getJndiName() {
        return name.get();
    }
}
