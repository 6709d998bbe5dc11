package io.canvass.kv.e2e.operations;

import java.nio.file.Path;

import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;

/** The upgrade from the first release with detours, which speaks peer protocol 14. */
@Tag("full")
class UpgradeFromProtocol14WithDetoursIT extends RollingUpgrade {
    @Override
    Path olderJar() {
        return Repository.releasedJar("3022bded");
    }

    @Override
    boolean olderServesEtcd() {
        return true;
    }
}
