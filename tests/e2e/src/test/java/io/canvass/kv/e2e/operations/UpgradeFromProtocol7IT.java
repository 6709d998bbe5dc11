package io.canvass.kv.e2e.operations;

import java.nio.file.Path;

import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;

/** The upgrade from the last release without the etcd API, which speaks peer protocol 7. */
@Tag("long")
class UpgradeFromProtocol7IT extends RollingUpgrade {
    @Override
    Path olderJar() {
        return Repository.releasedJar("29cfd461");
    }
}
