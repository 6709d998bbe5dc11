package io.canvass.kv.e2e.operations;

import java.nio.file.Path;

import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;

/** The upgrade from the last release without identities, which speaks peer protocol 13. */
@Tag("full")
class UpgradeFromProtocol13IT extends RollingUpgrade {
    @Override
    Path olderJar() {
        return Repository.releasedJar("89f52ec7");
    }

    @Override
    boolean olderServesEtcd() {
        return true;
    }
}
