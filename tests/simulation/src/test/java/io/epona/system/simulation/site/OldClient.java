package io.epona.system.simulation.site;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.HelloEncoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.OpenSessionEncoder;
import io.epona.protocol.wire.ResumeCompleteEncoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.system.simulation.world.BlockingSocket;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.VirtualScheduler;
import java.nio.ByteOrder;
import java.util.Arrays;

/** A connection that speaks the last wire version without sites, and opens one session on each socket. */
final class OldClient {
    static final String ACCEPTED = "accepted";
    private static final int BUFFER_LENGTH = 16_384;

    private final SiteWorld world;
    private final long id;
    private final byte[] bytes = new byte[BUFFER_LENGTH];
    private final NioBuffer buffer = new NioBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private long mapId;
    private long mapVersion;
    private String outcome;

    OldClient(SiteWorld world) {
        this.world = world;
        id = world.random.nextLong(1, Long.MAX_VALUE);
        buffer.wrap(bytes);
    }

    /** Makes it a link to shard 0. */
    OldClient routingBy(ShardMap map) {
        mapId = map.id();
        mapVersion = map.version();
        return this;
    }

    /** Returns {@link #ACCEPTED}, or the code and reason of the broker's disconnect. */
    String connect(int port, boolean isResumed, long sentTo) {
        NetworkPath path = new NetworkPath(world.scheduler, 1_000, BUFFER_LENGTH, NetworkPath.FAST_BYTES_PER_S);
        world.run(() -> {
            BlockingSocket socket = world.network.connect(path, world.process, port);
            write(
                    socket,
                    new HelloEncoder()
                            .wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header)
                            .magic(Protocol.MAGIC)
                            .protocolVersion(Protocol.SITE_EPOCH_VERSION - 1)
                            .resumed((short) (isResumed ? 1 : 0))
                            .connectionIdHigh(id)
                            .connectionIdLow(id)
                            .heartbeatMs(10_000)
                            .routes((short) 1)
                            .shard((short) 0)
                            .shardMapId(mapId)
                            .shardMapVersion(mapVersion)
                            .clientId("")
                            .product("old")
                            .encodedLength());
            outcome = read(socket);
            if (outcome == null) {
                write(
                        socket,
                        new OpenSessionEncoder()
                                .wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header)
                                .request(1)
                                .session(1)
                                .producerId(id)
                                .sendTimeoutMs(0)
                                .early((short) 0)
                                .lastSequenceBeforeRestart(sentTo)
                                .encodedLength());
                outcome = read(socket);
                write(
                        socket,
                        new ResumeCompleteEncoder()
                                .wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, header)
                                .shortLived((short) 0)
                                .encodedLength());
                read(socket);
            }
            socket.close();
        });
        return outcome;
    }

    private void write(BlockingSocket socket, int bodyLength) {
        int length = Protocol.HEADER_LENGTH + bodyLength;
        buffer.putInt(0, length, ByteOrder.LITTLE_ENDIAN);
        socket.write(Arrays.copyOf(bytes, Protocol.LENGTH_PREFIX + length));
    }

    /** Null if none of the responses is an outcome. */
    private String read(BlockingSocket socket) {
        Coroutine.delay(VirtualScheduler.ms(200));
        int end = 0;
        while (socket.hasInput()) {
            ByteBuf input = socket.read();
            int length = input.readableBytes();
            input.readBytes(bytes, end, length).release();
            end += length;
        }
        MessageHeaderDecoder decoder = new MessageHeaderDecoder();
        for (int at = 0; at < end; at += Protocol.LENGTH_PREFIX + buffer.getInt(at, ByteOrder.LITTLE_ENDIAN)) {
            int template = decoder.wrap(buffer, at + Protocol.LENGTH_PREFIX).templateId();
            if (template == SessionOpenedDecoder.TEMPLATE_ID) {
                return ACCEPTED;
            } else if (template == DisconnectDecoder.TEMPLATE_ID) {
                DisconnectDecoder frame =
                        new DisconnectDecoder().wrapAndApplyHeader(buffer, at + Protocol.LENGTH_PREFIX, decoder);
                return frame.code() + " " + frame.reason();
            }
        }
        return null;
    }
}
