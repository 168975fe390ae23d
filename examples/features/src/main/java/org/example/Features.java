package org.example;

import io.epona.broker.EponaBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs each sample against an embedded broker of its own. */
public final class Features {
    private Features() {}

    private interface Sample {
        void main(String... arguments) throws Exception;
    }

    public static void main(String[] arguments) throws Exception {
        for (Sample sample :
                List.<Sample>of(GroupSample::main, ReplaySample::main, ScheduleSample::main, SearchSample::main)) {
            Path data = Files.createTempDirectory(Path.of("target"), "broker");
            try (EponaBroker broker =
                    EponaBroker.builder().dataDirectory(data).port(0).start()) {
                sample.main(broker.uri());
            }
        }
    }
}
