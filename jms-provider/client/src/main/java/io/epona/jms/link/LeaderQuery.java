package io.epona.jms.link;

import io.epona.protocol.EponaUri.Host;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameListener;
import io.epona.protocol.wire.LeadershipDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** Asks the broker on a new link which term it leads, and closes that link. Needs no login. Event loop only. */
final class LeaderQuery implements FrameListener {
    private final FrameLink link;
    private final Host host;
    private final InetSocketAddress address;
    private final Consumer<Optional<Leader>> onEnded;
    private boolean isEnded;

    /**
     * @param onEnded is called once; without a leader if the broker is of no cluster, or has not responded
     */
    LeaderQuery(FrameLink link, Host host, InetSocketAddress address, Consumer<Optional<Leader>> onEnded) {
        this.link = link;
        this.host = host;
        this.address = address;
        this.onEnded = onEnded;
        ConnectionFrameEncoder.write(ConnectionFrameEncoder.queryLeadership(), link);
    }

    @Override
    public void onFrame(DirectBuffer buffer, int offset, int length) {
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        if (header.schemaId() != MessageHeaderDecoder.SCHEMA_ID
                || header.templateId() != LeadershipDecoder.TEMPLATE_ID
                || length < MessageHeaderDecoder.ENCODED_LENGTH + LeadershipDecoder.BLOCK_LENGTH) {
            cancel();
            return;
        }
        LeadershipDecoder response = new LeadershipDecoder().wrapAndApplyHeader(buffer, offset, header);
        end(Optional.of(new Leader(host, address, response.clusterId(), response.term()))
                .filter(leader -> leader.clusterId() != 0));
    }

    /** Ends it without a leader, unless it has ended. */
    void cancel() {
        end(Optional.empty());
    }

    private void end(Optional<Leader> leader) {
        if (!isEnded) {
            isEnded = true;
            link.drop();
            onEnded.accept(leader);
        }
    }

    @Override
    public void onFramesEnd() {
        // The first frame has ended the query.
    }

    @Override
    public void onMalformed(ErrorCode code, String reason) {
        cancel();
    }

    @Override
    public void onWritabilityChanged() {
        // It writes one small frame.
    }

    @Override
    public void onClosed() {
        cancel();
    }
}
