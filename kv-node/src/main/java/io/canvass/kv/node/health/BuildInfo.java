package io.canvass.kv.node.health;

import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.info.BuildProperties;

/** Adds the version, commit and peer protocol versions to {@code /actuator/info}. */
final class BuildInfo implements InfoContributor {
    private static final String UNKNOWN = "unknown";
    private static final int OLDEST_PROTOCOL = 0;

    private final @Nullable BuildProperties build;
    private final int newestProtocol;

    /**
     * @param build null if the classes do not come from a packaged build
     * @param newestProtocol the highest protocol version that the settings allow
     */
    BuildInfo(@Nullable BuildProperties build, int newestProtocol) {
        this.build = build;
        this.newestProtocol = newestProtocol;
    }

    static String version(@Nullable BuildProperties build) {
        return build == null ? UNKNOWN : Objects.requireNonNullElse(build.getVersion(), UNKNOWN);
    }

    @Override
    public void contribute(Info.Builder info) {
        info.withDetail("version", version(build));
        info.withDetail("commit", build == null ? UNKNOWN : Objects.requireNonNullElse(build.get("commit"), UNKNOWN));
        info.withDetail("protocol", Map.of("min", OLDEST_PROTOCOL, "max", newestProtocol));
    }
}
