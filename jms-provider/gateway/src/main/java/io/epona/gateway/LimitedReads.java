package io.epona.gateway;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufAllocator;
import io.epona.shaded.io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.epona.shaded.io.netty.channel.RecvByteBufAllocator;
import io.epona.shaded.io.netty.util.UncheckedBooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Netty's adaptive read size, with a limit. Otherwise each of thousands of sockets would exceed its share by one read.
 */
final class LimitedReads implements RecvByteBufAllocator {
    private static final int MAX_READS_IN_A_ROW = 16;

    private final LongSupplier limit;

    LimitedReads(LongSupplier limit) {
        this.limit = limit;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new LimitedHandle((ExtendedHandle) new AdaptiveRecvByteBufAllocator()
                .maxMessagesPerRead(MAX_READS_IN_A_ROW)
                .newHandle());
    }

    private final class LimitedHandle extends DelegatingHandle implements ExtendedHandle {
        private final ExtendedHandle adaptive;

        LimitedHandle(ExtendedHandle adaptive) {
            super(adaptive);
            this.adaptive = adaptive;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return allocator.ioBuffer(guess());
        }

        @Override
        public int guess() {
            return (int) Math.min(adaptive.guess(), limit.getAsLong());
        }

        @Override
        public boolean continueReading(UncheckedBooleanSupplier mayHaveMore) {
            return adaptive.continueReading(mayHaveMore);
        }
    }
}
