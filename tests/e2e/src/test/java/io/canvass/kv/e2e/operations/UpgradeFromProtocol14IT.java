package io.canvass.kv.e2e.operations;

import java.nio.file.Path;

import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;

/** The upgrade from the last release without detours, which speaks peer protocol 14. */
@Tag("full")
class UpgradeFromProtocol14IT extends RollingUpgrade {
    @Override
    Path olderJar() {
        return Repository.releasedJar("10536fd5");
    }

    @Override
    boolean olderServesEtcd() {
        return true;
    }
}
