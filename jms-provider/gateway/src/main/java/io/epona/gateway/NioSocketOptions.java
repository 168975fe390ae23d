package io.epona.gateway;

import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.socket.nio.NioChannelOption;
import java.io.IOException;
import java.net.SocketOption;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Sets the JDK's extended socket options by name, since the module {@code jdk.net} and the operating system may lack
 * them.
 */
final class NioSocketOptions {
    private static final Map<String, SocketOption<?>> SUPPORTED = supported();

    private NioSocketOptions() {}

    private static Map<String, SocketOption<?>> supported() {
        try (SocketChannel unconnected = SocketChannel.open()) {
            return unconnected.supportedOptions().stream()
                    .collect(Collectors.toUnmodifiableMap(SocketOption::name, option -> option));
        } catch (IOException _) {
            return Map.of();
        }
    }

    /** Does nothing if the option is not supported. */
    @SuppressWarnings("unchecked")
    static <T> void set(Channel channel, String name, T value) {
        SocketOption<T> option = (SocketOption<T>) SUPPORTED.get(name);
        if (option != null) {
            channel.config().setOption(NioChannelOption.of(option), value);
        }
    }
}
