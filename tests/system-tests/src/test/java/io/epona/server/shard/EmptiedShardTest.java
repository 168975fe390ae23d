package io.epona.server.shard;

import static io.epona.server.shard.SupervisedShards.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.SupervisedShard;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSRuntimeException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shard without the setting {@code shardRequired} comes back with an empty data directory. */
@Extended
class EmptiedShardTest {
    private SupervisedShards shards;

    @BeforeEach
    void joinTwo(@TempDir Path directory) throws Exception {
        shards = new SupervisedShards(directory, false);
        shards.start(0);
        shards.start(1);
        shards.addSecondWithoutAWarning();
        shards.awaitConnected(0, 1);
    }

    @AfterEach
    void stopShards() {
        shards.close();
    }

    private void empty(int shard) throws Exception {
        shards.stop(shard);
        shards.start(shard, "data=" + shards.path("emptied"));
        await("shard is expected", () -> shards.report(shard).toString().contains("expect shard " + shard));
    }

    private static JMSContext connect(String uri) {
        return new EponaConnectionFactory(uri).createContext(Login.APPLICATION.user(), Login.PASSWORD);
    }

    private void sendFromANewClient(int shard) {
        try (JMSContext context = connect(shards.uri(shard))) {
            context.createProducer().send(context.createQueue("orders"), "m");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldRejectSendsUntilItIsReplaced(int shard) throws Exception {
        empty(shard);

        JMSRuntimeException rejection = assertThrows(JMSRuntimeException.class, () -> sendFromANewClient(shard));

        assertEquals(ErrorCode.WRONG_SHARD.label(), rejection.getErrorCode());
        shards.run(0, "shards replace " + shard + " --url " + shards.uri(1 - shard));
        sendFromANewClient(shard);
    }

    @Test
    void shouldNotBelieveAnApplicationThatPosesAsASupervisor() throws Exception {
        try (JMSContext posing = connect(shards.uri(0) + "&connectionName=" + SupervisedShard.CONNECTION_NAME)) {
            posing.createProducer().send(posing.createQueue("orders"), "m");
            shards.stop(0);
            shards.start(0, "shards.");
            empty(1);

            sendFromANewClient(1);
        }
    }
}
