package io.canvass.kv.e2e.operations;

import java.nio.file.Path;

import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;

/** The upgrade from the last release, or from the jar that {@code -Dcanvass.previous.jar} names. */
@Tag("gate")
class RollingUpgradeIT extends RollingUpgrade {
    @Override
    Path olderJar() {
        String named = System.getProperty("canvass.previous.jar", "");
        return named.isEmpty() ? Repository.releasedJar(Repository.releases().getLast()) : Path.of(named);
    }

    @Override
    boolean olderServesEtcd() {
        return true;
    }
}
