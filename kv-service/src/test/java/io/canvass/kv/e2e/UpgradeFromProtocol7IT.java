package io.canvass.kv.e2e;

import java.nio.file.Path;

import org.junit.jupiter.api.Tag;

/** The upgrade from the last release without the etcd API, which speaks peer protocol 7. */
@Tag("promise")
class UpgradeFromProtocol7IT extends RollingUpgrade {
    @Override
    Path olderJar() {
        return Repository.releasedJar("29cfd461");
    }
}
