package io.canvass.example;

import java.time.Duration;
import java.time.Instant;
import java.util.UUID;

import io.canvass.client.CanvassClient;
import io.canvass.spring.config.LiveProperties;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** A rate limit: each instance generates orders, and all instances share one limit per minute. */
@Component
class Orders {
    private final CanvassClient client;
    private final LiveProperties properties;

    Orders(CanvassClient client, LiveProperties properties) {
        this.client = client;
        this.properties = properties;
    }

    @Scheduled(fixedDelay = 1000)
    void accept() {
        ShopProperties shop = properties.get(ShopProperties.class);
        long minute = Instant.now().getEpochSecond() / 60;
        if (client.counter("rate/" + minute).ttl(Duration.ofMinutes(2)).add(1) <= shop.ordersPerMinute()) {
            client.put("orders/" + minute + "/" + UUID.randomUUID(), Integer.toString(shop.price()));
        }
    }
}
