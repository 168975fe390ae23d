package io.epona.cluster.raft;

import io.aeron.Aeron;
import io.aeron.LogBuffers;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.buffer.LogFactory;
import io.aeron.driver.reports.LossReport;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The package-private hooks of Aeron that {@link PrivateLogBuffers} needs. Every launch uses all of them, so a version
 * of Aeron that lacks one fails there, and not in an election.
 */
final class AeronInternals {
    private AeronInternals() {}

    static void setLogFactory(MediaDriver.Context driver, LogFactory factory) {
        call(driver, "logFactory", LogFactory.class, factory);
    }

    static void setLossReport(MediaDriver.Context driver, LossReport report) {
        call(driver, "lossReport", LossReport.class, report);
    }

    /** @param factory is given the file name that the driver has announced */
    static void setLogBuffersFactory(Aeron.Context client, Function<String, LogBuffers> factory) {
        try {
            Class<?> type = Class.forName("io.aeron.LogBuffersFactory");
            Object proxy = Proxy.newProxyInstance(
                    type.getClassLoader(),
                    new Class<?>[] {type},
                    (_, method, arguments) -> method.getDeclaringClass() == type
                            ? factory.apply((String) arguments[0])
                            : method.invoke(factory, arguments));
            call(client, "logBuffersFactory", type, proxy);
        } catch (ClassNotFoundException e) {
            throw unsupported(e);
        }
    }

    /**
     * Bypasses the only constructor, which maps a file. Closing the result empties {@code metaData}, and unmaps
     * nothing.
     */
    static LogBuffers newLogBuffers(ByteBuffer[] terms, UnsafeBuffer metaData) {
        try {
            LogBuffers buffers = (LogBuffers) UnsafeApi.allocateInstance(LogBuffers.class);
            UnsafeApi.putInt(buffers, offsetOf("termLength", int.class), terms[0].capacity());
            UnsafeApi.putReference(buffers, offsetOf("termBuffers", ByteBuffer[].class), terms);
            UnsafeApi.putReference(buffers, offsetOf("logMetaDataBuffer", UnsafeBuffer.class), metaData);
            buffers.lingerDeadlineNs(Long.MAX_VALUE);
            return buffers;
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    private static long offsetOf(String name, Class<?> type) throws NoSuchFieldException {
        if (LogBuffers.class.getDeclaredField(name).getType() != type) {
            throw new NoSuchFieldException(name);
        }
        return UnsafeApi.objectFieldOffset(LogBuffers.class, name);
    }

    private static void call(Object context, String name, Class<?> type, Object value) {
        try {
            Method setter = context.getClass().getDeclaredMethod(name, type);
            setter.setAccessible(true);
            setter.invoke(context, value);
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    private static IllegalStateException unsupported(ReflectiveOperationException cause) {
        return new IllegalStateException("this version of Aeron is not supported: cause=" + cause, cause);
    }
}
