package io.epona.broker.storage.effect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.buffer.NioBuffer;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the parts of a catalogue entry that the compiler cannot. {@link EffectsSchemaTest} compares it with the
 * schema.
 */
class EffectTypeTest {
    private static final long POSITION = 4096;
    private static final int BLOCK_LENGTH = 128;

    private final List<String> calls = new ArrayList<>();

    /** A handler, or a part of one, that records the name and the position of each call. */
    private <T> T recorder(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, args) -> {
            if (args == null) {
                return recorder(method.getReturnType());
            }
            calls.add(method.getName() + " " + args[args.length - 1]);
            return null;
        }));
    }

    /** A record whose fields are all zero. */
    private static NioBuffer emptyRecord(EffectType type) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(new byte[4 * BLOCK_LENGTH]);
        new MessageHeaderEncoder()
                .wrap(buffer, 0)
                .blockLength(BLOCK_LENGTH)
                .templateId(type.id())
                .schemaId(MessageHeaderEncoder.SCHEMA_ID)
                .version(EffectsSchemaVersions.SUPPORTED);
        return buffer;
    }

    @ParameterizedTest
    @EnumSource
    void shouldPassEachEffectToItsOwnMethod(EffectType type) {
        new EffectReader(recorder(EffectHandler.class)).read(type, emptyRecord(type), 0, POSITION);

        boolean isQueued = EffectType.roleOf(type.id()) == MessageRole.QUEUED;
        assertEquals(List.of("on" + (isQueued ? "QueuedMessages" : type.schemaName()) + " " + POSITION), calls);
        assertSame(type, EffectType.of(type.id()));
    }

    @ParameterizedTest
    @EnumSource
    void shouldDecodeMessagesFromExactlyTheRecordsWhoseRoleHasThem(EffectType type) {
        MessageRole role = EffectType.roleOf(type.id());

        assertEquals(
                role == MessageRole.QUEUED || role == MessageRole.PENDING,
                new JournalMessageRecord().wrap(type.id(), emptyRecord(type), 0));
    }

    @ParameterizedTest
    @CsvSource({
        "COMMIT, PENDING_COMMITTED",
        "ARCHIVED, HISTORY_ARCHIVED",
        "REMOVAL, MESSAGES_REMOVED",
        "REQUEUE, MESSAGES_RETURNED"
    })
    void shouldGiveARoleOnlyToTheEffectWhoseDecoderItsReadersUse(MessageRole role, EffectType decoded) {
        assertEquals(
                List.of(decoded),
                Arrays.stream(EffectType.values())
                        .filter(type -> EffectType.roleOf(type.id()) == role)
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 19, 65_535})
    void shouldNotKnowOtherRecordTypes(int id) {
        assertNull(EffectType.of(id));
        assertEquals(MessageRole.NONE, EffectType.roleOf(id));
    }
}
