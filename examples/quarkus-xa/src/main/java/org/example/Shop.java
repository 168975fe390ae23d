package org.example;

import io.quarkus.runtime.QuarkusApplication;
import io.quarkus.runtime.annotations.QuarkusMain;
import jakarta.inject.Inject;
import java.sql.SQLException;

/** Places two orders, of which the database rejects one, and ships what is in the queue. */
@QuarkusMain
public class Shop implements QuarkusApplication {
    @Inject
    Orders orders;

    @Override
    public int run(String... arguments) throws Exception {
        orders.place("4711", "two horses");
        try {
            orders.place("4711", "a cart");
        } catch (SQLException duplicateId) {
            System.out.println("rolled back: a cart");
        }
        for (String item = orders.shipNext(30_000); item != null; item = orders.shipNext(500)) {
            System.out.println("shipped: " + item);
        }
        return 0;
    }
}
