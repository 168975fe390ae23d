package io.epona.journal;

import com.code_intelligence.jazzer.junit.FuzzTest;
import org.junit.jupiter.api.Tag;

/**
 * Recovers journals and checkpoints with arbitrary content and valid checksums. The build runs the saved corpus under
 * src/test/resources; {@code mvn -Pfuzz} runs coverage-guided fuzzing.
 */
@Tag("slow")
class MutationFuzzTest {
    private static final Mutation MUTATION = Mutation.create();

    @FuzzTest(maxDuration = "10m")
    void shouldRecoverOrRejectAnyInput(byte[] data) throws Exception {
        MUTATION.recover(data);
    }
}
