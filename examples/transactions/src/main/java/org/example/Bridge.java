package org.example;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.JMSContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Moves an order between two embedded brokers in an XA transaction. Argument: {@code atomikos} or {@code narayana}. */
public final class Bridge {
    private Bridge() {}

    public static void main(String[] arguments) throws Exception {
        Class<?> sample = switch (String.join(" ", arguments)) {
            case "atomikos" -> AtomikosSample.class;
            case "narayana" -> NarayanaSample.class;
            default -> throw new IllegalArgumentException("name a transaction manager: atomikos or narayana");
        };
        try (EponaBroker from = EponaBroker.builder().inMemory().port(0).start();
                EponaBroker to = EponaBroker.builder().inMemory().port(0).start();
                JMSContext target = new EponaConnectionFactory(to.uri()).createContext()) {
            OutcomeSample.sendAll(new EponaConnectionFactory(from.uri()), "order-1", List.of("two horses"));
            String log = Files.createTempDirectory(Path.of("target"), "log").toString();

            // The samples run until they are killed, so this one gets a process of its own.
            String java =
                    Path.of(System.getProperty("java.home"), "bin", "java").toString();
            Process mover = new ProcessBuilder(
                            java,
                            "-cp",
                            System.getProperty("java.class.path"),
                            sample.getName(),
                            from.uri(),
                            to.uri(),
                            log)
                    .inheritIO()
                    .start();
            try {
                String order =
                        target.createConsumer(target.createQueue("orders")).receiveBody(String.class, 60_000);
                System.out.println("moved: " + order);
            } finally {
                mover.destroyForcibly().waitFor();
            }
        }
    }
}
