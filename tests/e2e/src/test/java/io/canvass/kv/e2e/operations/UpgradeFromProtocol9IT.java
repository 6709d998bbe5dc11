package io.canvass.kv.e2e.operations;

import java.nio.file.Path;

import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;

/** The upgrade from the first release with the etcd API, which speaks peer protocol 9. */
@Tag("long")
class UpgradeFromProtocol9IT extends RollingUpgrade {
    @Override
    Path olderJar() {
        return Repository.releasedJar("0abdca9a");
    }

    @Override
    boolean olderServesEtcd() {
        return true;
    }
}
