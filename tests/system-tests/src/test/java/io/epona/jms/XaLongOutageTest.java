package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.link.SharedClientResources;
import io.epona.jms.session.ClientPlatform;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.wire.CompleteBranchDecoder;
import io.epona.system.jms.transaction.XaTest;
import io.epona.system.proxy.FrameProxy;
import jakarta.jms.XASession;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client does not replay a branch whose commit is so old that the broker may have forgotten the session. */
class XaLongOutageTest extends XaTest {
    private final AtomicLong skippedNs = new AtomicLong();

    /** Returns a view of the target in which one method's result is changed. */
    private static <T> T changing(Class<T> type, T target, String method, UnaryOperator<Object> change) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, called, values) -> {
            Object result = called.invoke(target, values);
            return called.getName().equals(method) ? change.apply(result) : result;
        }));
    }

    private EponaRuntime runtimeThatSkipsTime() {
        return new EponaRuntime(new SharedClientResources(changing(
                ClientPlatform.class,
                ClientPlatform.SYSTEM,
                "newLoop",
                loop -> changing(ClientLoop.class, (ClientLoop) loop, "nowNs", now -> (long) now + skippedNs.get()))));
    }

    /** The retention is an hour, of which the client trusts half. */
    @ParameterizedTest
    @CsvSource({"25, 0, true", "30, 0, false", "30, 1, false"})
    void shouldReplayOnlyWhileTheBrokerMustRemember(int minutes, int earlyEnds, boolean isReplayed) throws Exception {
        String options = "?requestTimeoutMs=0&resumeTimeoutMs=0&earlyBranchEnds=" + earlyEnds;
        try (FrameProxy proxy = new FrameProxy(URI.create(uri()).getPort());
                EponaRuntime runtime = runtimeThatSkipsTime()) {
            XASession session = new EponaXAConnectionFactory(proxy.uri() + options)
                    .with(runtime)
                    .createXAConnection()
                    .createXASession();
            XAResource resource = session.getXAResource();
            Xid xid = newXid();
            resource.start(xid, XAResource.TMNOFLAGS);
            send(session, "out", "a");
            resource.end(xid, XAResource.TMSUCCESS);
            proxy.rule((_, template, frame) -> {
                if (template != CompleteBranchDecoder.TEMPLATE_ID) {
                    return frame.limit();
                }
                proxy.rule(FrameProxy.ALL);
                skippedNs.set(TimeUnit.MINUTES.toNanos(minutes));
                assertDoesNotThrow(this::restartBroker);
                return 0;
            });

            if (isReplayed) {
                resource.commit(xid, true);
            } else {
                assertCode(XAException.XA_HEURHAZ, () -> resource.commit(xid, true));
            }

            assertEquals(isReplayed ? List.of("a") : List.of(), browse(session, "out"));
        }
    }
}
