package io.canvass.kv.e2e.operations;

import java.nio.file.Path;
import java.util.List;

import io.canvass.kv.e2e.harness.Access;
import io.canvass.kv.e2e.harness.Repository;
import org.junit.jupiter.api.Tag;

/** The upgrade from the oldest supported release, which speaks peer protocol 4. */
@Tag("long")
class UpgradeFromProtocol4IT extends RollingUpgrade {
    @Override
    Path olderJar() {
        return Repository.releasedJar("b863167");
    }

    /** This release is older than the Java client, whose watches need a parameter that it lacks. */
    @Override
    void checkJavaClient(List<String> urls, Access access) {
        JavaClientOfRelease.checkCalls(urls, access);
    }
}
