package io.canvass.spring;

import java.nio.file.Path;
import java.util.List;

import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static io.canvass.spring.StoredFolder.awaitStale;
import static org.assertj.core.api.Assertions.assertThat;

/** Stored files that import others, in a running application. */
@CanvassTest
@Timeout(300)
@Tag("full")
@ExtendWith(OutputCaptureExtension.class)
class ConfigNeighboursIT {
    private final StoredFolder folder;

    ConfigNeighboursIT(CanvassServer server) {
        folder = new StoredFolder(server);
    }

    static class App {}

    @Test
    void importsAndTheirFilesAreFollowed(CapturedOutput log) {
        folder.put("shop.yml", "url: own");
        folder.put("shared/db.yml", "url: shared");
        try (var app = folder.start(App.class)) {
            for (List<String> step : List.of(
                    List.of("shop.yml", "spring.config.import: shared/db.yml\nurl: own", "shared"),
                    List.of("shared/db.yml", "spring.config.import: ../shop.yml\nurl: circle", "circle"),
                    List.of("shared/db-prod.yml", "url: prod", "prod"),
                    List.of("shop.yml", "url: own", "own"))) {
                folder.change(app, step.get(0), step.get(1));
                assertThat(app.getEnvironment().getProperty("url")).isEqualTo(step.get(2));
            }
            assertThat(log).doesNotContain("ignores");
        }
    }

    @Test
    void aMissingImportHoldsBackChangesAndStopsNoStart(@TempDir Path copies) {
        String fallback = "canvass.config.fallback-dir=" + copies;
        folder.put("db.yml", "url: first");
        folder.put("shop.yml", "spring.config.import: db.yml");
        try (var app = folder.start(App.class, fallback)) {
            folder.client.delete(folder.prefix + "db.yml");
            try (var later = folder.start(App.class)) {
                for (var instance : List.of(app, later)) {
                    awaitStale(instance, "shop.yml", "imports db.yml, which was not found");
                    assertThat(instance.getEnvironment().getProperty("url")).isEqualTo("first");
                }
            }
            folder.change(app, "db.yml", "url: second");
        }
        folder.client.deletePrefix(folder.prefix);
        try (var app = folder.start(App.class, fallback)) {
            assertThat(app.getEnvironment().getProperty("url")).isEqualTo("second");
        }
    }
}
