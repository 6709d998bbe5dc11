package io.canvass.kv.e2e.operations;

import java.nio.file.Path;

import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;

/** The upgrade from the last release without authors, which speaks peer protocol 11. */
@Tag("full")
class UpgradeFromProtocol11IT extends RollingUpgrade {
    @Override
    Path olderJar() {
        return Repository.releasedJar("7f2bcf3d");
    }

    @Override
    boolean olderServesEtcd() {
        return true;
    }
}
