package org.example;

import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.annotations.QuarkusMain;
import io.smallrye.mutiny.Multi;
import io.smallrye.reactive.messaging.MutinyEmitter;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.reactive.messaging.Channel;

/** Uses a queue and three topics. An incoming channel attaches to the broker when it is subscribed to. */
@QuarkusMain
public class Shop implements QuarkusApplication {
    private static final int TIMEOUT_SECONDS = 60;

    @Inject
    @Channel("orders-out")
    MutinyEmitter<String> ordersOut;

    @Inject
    @Channel("orders-in")
    Multi<String> ordersIn;

    @Inject
    @Channel("prices-out")
    MutinyEmitter<String> pricesOut;

    @Inject
    @Channel("prices-in")
    Multi<String> pricesIn;

    @Inject
    @Channel("news-out")
    MutinyEmitter<String> newsOut;

    @Inject
    @Channel("news-topic-out")
    MutinyEmitter<String> newsTopicOut;

    @Inject
    @Channel("news-in")
    Multi<String> newsIn;

    @Inject
    @Channel("alerts-out")
    MutinyEmitter<String> alertsOut;

    @Inject
    @Channel("alerts-in")
    Multi<String> alertsIn;

    @Override
    public int run(String... arguments) throws InterruptedException {
        send(ordersOut, "two horses");
        System.out.println("queue, publisher first: " + subscribe(ordersIn).poll(TIMEOUT_SECONDS, TimeUnit.SECONDS));

        send(pricesOut, "missed");
        System.out.println("topic with a setting, publisher first: " + publish(pricesOut, "42", subscribe(pricesIn)));

        BlockingQueue<String> news = subscribe(newsIn);
        System.out.println("topic with a kind in its address: " + publish(newsTopicOut, "foal born", news));
        System.out.println("topic without a setting, subscriber first: " + publish(newsOut, "race won", news));

        send(alertsOut, "queued");
        System.out.println(
                "topic without a setting, publisher first: " + publish(alertsOut, "fire", subscribe(alertsIn)));
        return 0;
    }

    private static void send(MutinyEmitter<String> emitter, String text) {
        emitter.send(text).await().atMost(Duration.ofSeconds(TIMEOUT_SECONDS));
    }

    private static BlockingQueue<String> subscribe(Multi<String> channel) {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        channel.subscribe().with(received::add);
        return received;
    }

    /**
     * Repeats a message until it arrives, since Quarkus does not tell when a subscription is open. Returns the outcome.
     */
    private static String publish(MutinyEmitter<String> emitter, String text, BlockingQueue<String> received)
            throws InterruptedException {
        for (int attempt = 0; attempt < 10 * TIMEOUT_SECONDS; attempt++) {
            try {
                send(emitter, text);
            } catch (RuntimeException e) {
                return e.getMessage();
            }
            if (text.equals(received.poll(100, TimeUnit.MILLISECONDS))) {
                return text;
            }
        }
        return "nothing has arrived";
    }
}
