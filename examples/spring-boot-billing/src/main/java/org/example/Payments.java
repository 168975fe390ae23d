package org.example;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.stereotype.Component;

/** Stands for a payment service that is busy the first time that it is asked to charge an order. */
@Component
class Payments {
    private final Set<String> asked = ConcurrentHashMap.newKeySet();

    boolean tryCharge(Order order) {
        return !asked.add(order.id());
    }
}
