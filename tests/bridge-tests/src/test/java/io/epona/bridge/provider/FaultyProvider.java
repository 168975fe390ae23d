package io.epona.bridge.provider;

import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.BranchXid;
import io.epona.protocol.XidFormat;
import jakarta.jms.JMSException;
import jakarta.jms.ObjectMessage;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** An Epona whose first call of an XA method fails before it takes effect, and whose third fails afterwards. */
public final class FaultyProvider implements Provider {
    private final Provider real;
    private final String method;
    private final XidFormat format;
    private final AtomicInteger calls = new AtomicInteger();

    public FaultyProvider(Provider real, String method) {
        this(real, method, XidFormat.BRIDGE);
    }

    /** @param format of the branches at the broker */
    public FaultyProvider(Provider real, String method, XidFormat format) {
        this.format = format;
        this.real = real;
        this.method = method;
    }

    /** Whether both faults are over. */
    public boolean isHealed() {
        return calls.get() > 3;
    }

    @Override
    public ProviderSession connect(boolean isXa, String clientId) throws JMSException {
        EponaRuntime runtime = new EponaRuntime();
        XAConnection connection =
                new EponaXAConnectionFactory(settings().url()).with(runtime).createXAConnection();
        return ProviderSession.open(faulty(XAConnection.class, connection), runtime, isXa, clientId);
    }

    private <T> T faulty(Class<T> type, T target) {
        InvocationHandler handler = (_, called, arguments) -> {
            if (arguments != null && arguments[0] instanceof Xid xid) {
                arguments[0] = BranchXid.of(format.id(), xid.getGlobalTransactionId(), xid.getBranchQualifier());
            }
            int count = type == XAResource.class && called.getName().equals(method) ? calls.incrementAndGet() : 0;
            Object result = count == 1 ? null : called.invoke(target, arguments);
            if (count == 1 || count == 3) {
                throw new XAException(XAException.XAER_RMFAIL);
            } else if (result instanceof XASession session) {
                return faulty(XASession.class, session);
            }
            return result instanceof XAResource resource ? faulty(XAResource.class, resource) : result;
        };
        return type.cast(Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Override
    public ProviderSettings settings() {
        return real.settings();
    }

    @Override
    public boolean hasXa() {
        return true;
    }

    @Override
    public byte[] serializedObject(ObjectMessage message) throws JMSException {
        return real.serializedObject(message);
    }

    @Override
    public void setSerializedObject(ObjectMessage message, byte[] bytes) throws JMSException {
        real.setSerializedObject(message, bytes);
    }
}
