package io.epona.cluster.net;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.SocketOption;
import java.nio.channels.DatagramChannel;
import java.util.Optional;
import org.agrona.UnsafeApi;

/** The socket options with which Linux splits and joins UDP datagrams. The JDK does not offer them. Any thread. */
public enum UdpOffload implements SocketOption<Integer> {
    /** The kernel splits what is sent into datagrams of this length; 0 for never. */
    UDP_SEGMENT(103),

    /** With 1, a read may return several datagrams of one sender, end to end. */
    UDP_GRO(104);

    private static final int SOL_UDP = 17;
    private static final String JDK_CHANNEL = "sun.nio.ch.DatagramChannelImpl";

    private final int number;

    /** Linked at the first use, since that prints a warning without native access. */
    private static final class Libc {
        private static final MethodHandle SET_OPTION = link("setsockopt", JAVA_INT);
        private static final MethodHandle GET_OPTION = link("getsockopt", ADDRESS);
        private static final long DESCRIPTOR_OFFSET =
                UnsafeApi.objectFieldOffset(Class.forName(Object.class.getModule(), JDK_CHANNEL), "fdVal");

        @SuppressWarnings("restricted")
        private static MethodHandle link(String name, MemoryLayout length) {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(
                    linker.defaultLookup().findOrThrow(name),
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, length),
                    // The calls do not block, so they may take their values from the heap.
                    Linker.Option.critical(true));
        }
    }

    UdpOffload(int number) {
        this.number = number;
    }

    @Override
    public Class<Integer> type() {
        return Integer.class;
    }

    /** Why this process cannot use the options; empty if it can. */
    static Optional<String> obstacle() throws IOException {
        try (DatagramChannel socket = DatagramChannel.open()) {
            if (socket.supportedOptions().contains(UDP_SEGMENT)) {
                return Optional.empty();
            } else if (!System.getProperty("os.name").equals("Linux")) {
                return Optional.of("only Linux supports batches");
            } else if (!socket.getClass().getName().equals(JDK_CHANNEL)) {
                return Optional.of("the sockets are not the JDK's own");
            } else if (!UdpOffload.class.getModule().isNativeAccessEnabled()) {
                return Optional.of("the JVM lacks --enable-native-access=ALL-UNNAMED");
            }
            // Some sandboxes accept every option and ignore it, so only reading one proves that it exists.
            UDP_SEGMENT.call(socket, 0, true);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** Requires that there is no {@link #obstacle}, and that no other thread closes the open socket meanwhile. */
    void set(DatagramChannel socket, int value) throws IOException {
        if (socket.supportedOptions().contains(this)) {
            socket.setOption(this, value);
        } else {
            call(socket, value, false);
        }
    }

    private void call(DatagramChannel socket, int value, boolean isRead) throws IOException {
        int result;
        try {
            int descriptor = UnsafeApi.getInt(socket, Libc.DESCRIPTOR_OFFSET);
            MemorySegment option = MemorySegment.ofArray(new int[] {value});
            result = isRead
                    ? (int) Libc.GET_OPTION.invokeExact(
                            descriptor, SOL_UDP, number, option, MemorySegment.ofArray(new int[] {Integer.BYTES}))
                    : (int) Libc.SET_OPTION.invokeExact(descriptor, SOL_UDP, number, option, Integer.BYTES);
        } catch (Throwable e) {
            throw new IOException("the JVM cannot reach the socket option " + this + ": " + e, e);
        }
        if (result != 0) {
            throw new IOException("the kernel rejects the socket option " + this);
        }
    }
}
