package io.epona.perf.provider;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.perf.workload.ConsumerSettings;
import io.epona.perf.workload.ConsumerSettings.Acknowledge;
import io.epona.perf.workload.MessageSettings;
import io.epona.perf.workload.MessageSettings.BodyContent;
import io.epona.perf.workload.MessageSizeDistribution;
import io.epona.perf.workload.ProducerSettings;
import io.epona.perf.workload.Workloads;
import java.util.List;
import org.junit.jupiter.api.Test;

class KafkaBenchmarkPresetTest {
    @Test
    void shouldSupportPropertiesGroupsAndTransactionsUnlikeOtherNativeClients() throws Exception {
        MessageSizeDistribution size = MessageSizeDistribution.parse("100");
        BenchmarkWorkload workload = Workloads.of(1)
                .with(new ProducerSettings(1, 0, 0, 10, true, 0))
                .with(new ConsumerSettings(1, Acknowledge.TRANSACTED, 10, false, false))
                .with(new MessageSettings(size, List.of(0, 9), 3, 0, 0, 5, BodyContent.RANDOM))
                .build();

        assertEquals(List.of("--priorities"), PresetRegistry.named("kafka").unsupportedOptions(workload));
        assertEquals(
                List.of("--batch", "--priorities", "--groups", "--properties", "--ack"),
                PresetRegistry.named("rocketmq").unsupportedOptions(workload));
        assertEquals(List.of(), PresetRegistry.named("epona").unsupportedOptions(workload));
    }
}
