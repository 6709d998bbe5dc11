package io.canvass.spring.manual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.canvass.spring.config.LiveProperties;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** The test of {@code docs/java/testing.md}. The inline property stands for the application's own file. */
@TestPropertySource(properties = "spring.config.import=canvass:config/*")
@CanvassTest(push = "src/test/config=config/")
@SpringBootTest
@DirtiesContext
class PainterIT {
    @Test
    void followsTheStore(@Autowired Painter painter, CanvassServer server) {
        assertEquals("green", painter.color());
        server.client().put("config/application.yaml", "shop.color: gold");
        await().until(() -> painter.color().equals("gold"));
    }

    @Test
    void isWhatTheManualShows() throws IOException {
        String section = Files.readString(Path.of("../docs/java/testing.md")).split("## A Spring application", 2)[1];
        String[] blocks = section.split("```\\w*\n", -1);
        assertThat(Path.of("src/test/config/application.yaml")).hasContent(blocks[1]);
        assertThat(Path.of("src/test/java/io/canvass/spring/manual/PainterIT.java")).content()
                .contains(blocks[3].replace("PainterTest", "PainterIT").replaceFirst("}\n$", ""));
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @EnableConfigurationProperties(Painter.Shop.class)
    static class Painter {
        @ConfigurationProperties("shop")
        record Shop(String color) {}

        private final LiveProperties properties;

        Painter(LiveProperties properties) {
            this.properties = properties;
        }

        String color() {
            return properties.get(Shop.class).color();
        }
    }
}
