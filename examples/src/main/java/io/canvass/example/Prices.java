package io.canvass.example;

import io.canvass.spring.config.LiveProperties;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The service that each instance offers at its registered address. */
@RestController
class Prices {
    private final LiveProperties properties;

    Prices(LiveProperties properties) {
        this.properties = properties;
    }

    @GetMapping("/price")
    int price() {
        return properties.get(ShopProperties.class).price();
    }
}
