package io.epona.system.jms;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.BranchXid;
import jakarta.jms.CompletionListener;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.XAJMSContext;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** An application that uses the features that could leak its class loader, and closes everything properly. */
public final class ClassLoaderSample implements BiConsumer<String, Runnable> {
    /** Threads other than the application's own may inherit a value here. */
    private static final ThreadLocal<Object> OWN = new InheritableThreadLocal<>();

    /** @param whileConnected runs on the application's thread */
    @Override
    public void accept(String uri, Runnable whileConnected) {
        OWN.set(this);
        try {
            work(uri, whileConnected);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        } finally {
            OWN.remove();
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            if (!latch.await(10, TimeUnit.SECONDS)) {
                throw new IllegalStateException("nothing came");
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void work(String uri, Runnable whileConnected) throws Exception {
        try (JMSContext context = new EponaConnectionFactory(uri).createContext()) {
            context.setExceptionListener(_ -> OWN.set(this));
            Queue queue = context.createTemporaryQueue();
            // Back-to-back calls make this thread run the event loop.
            for (int i = 0; i < 100; i++) {
                context.createProducer().send(queue, "text " + i);
            }
            JMSConsumer consumer = context.createConsumer(queue);
            for (int i = 0; i < 100; i++) {
                consumer.receiveBody(String.class, 10_000);
            }
            CountDownLatch latch = new CountDownLatch(2);
            consumer.setMessageListener(_ -> {
                OWN.set(this);
                latch.countDown();
            });
            context.createProducer().setAsync(new Completion(latch)).send(queue, "async");
            await(latch);
            whileConnected.run();
        }
        try (XAJMSContext context = new EponaXAConnectionFactory(uri).createXAContext()) {
            workXa(context);
        }
    }

    private static void workXa(XAJMSContext context) throws XAException {
        Xid xid = newXid();
        XAResource resource = context.getXAResource();
        resource.start(xid, XAResource.TMNOFLAGS);
        context.createProducer().send(context.createTemporaryQueue(), "text");
        resource.end(xid, XAResource.TMSUCCESS);
        resource.commit(xid, true);
    }

    private static Xid newXid() {
        return BranchXid.of(4711, UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8), new byte[0]);
    }

    /** An application that is undeployed with its transaction manager before that has ended a branch. */
    public static final class Interrupted implements BiConsumer<String, Runnable> {
        @Override
        public void accept(String uri, Runnable whileConnected) {
            try (XAJMSContext context = new EponaXAConnectionFactory(uri).createXAContext()) {
                Xid xid = newXid();
                context.getXAResource().start(xid, XAResource.TMNOFLAGS);
                context.createProducer().send(context.createTemporaryQueue(), "text");
                context.getXAResource().end(xid, XAResource.TMSUCCESS);
            } catch (XAException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** An application that leaks its connections, one in a branch, and closes their shared runtime. */
    public static final class Forgetting implements BiConsumer<String, Runnable> {
        @Override
        public void accept(String uri, Runnable whileConnected) {
            try (EponaRuntime runtime = new EponaRuntime()) {
                JMSContext context =
                        new EponaConnectionFactory(uri).with(runtime).createContext();
                JMSConsumer consumer = context.createConsumer(context.createTemporaryQueue());
                consumer.setMessageListener(_ -> {});
                XAJMSContext branch =
                        new EponaXAConnectionFactory(uri).with(runtime).createXAContext();
                branch.getXAResource().start(newXid(), XAResource.TMNOFLAGS);
                branch.createProducer().send(branch.createTemporaryQueue(), "text");
            } catch (JMSException | XAException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** An application with an embedded broker. */
    public static final class Embedding implements BiConsumer<String, Runnable> {
        private static final String NO_NATIVE = "io.epona.shaded.io.netty.transport.noNative";

        @Override
        public void accept(String uri, Runnable whileConnected) {
            // Unloading Netty's native library would also unregister the native methods of the tests' own Netty.
            System.setProperty(NO_NATIVE, "true");
            try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start();
                    JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
                context.createProducer().send(context.createQueue("own"), "text");
            } catch (BrokerStartException e) {
                throw new IllegalStateException(e);
            } finally {
                System.clearProperty(NO_NATIVE);
            }
        }
    }

    private record Completion(CountDownLatch latch) implements CompletionListener {
        @Override
        public void onCompletion(Message message) {
            OWN.set(this);
            latch.countDown();
        }

        @Override
        public void onException(Message message, Exception exception) {
            throw new IllegalStateException(exception);
        }
    }
}
