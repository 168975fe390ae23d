package org.example;

import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.annotations.QuarkusMain;
import jakarta.inject.Inject;

/** Places an order, prints the response of {@link Shipping}, and exits. */
@QuarkusMain
public class Shop implements QuarkusApplication {
    @Inject
    Orders orders;

    @Override
    public int run(String... arguments) {
        orders.place("two horses");
        System.out.println("received: " + orders.nextShipment(30_000));
        return 0;
    }
}
