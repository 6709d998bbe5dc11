package io.canvass.spring.config;

import java.util.List;
import java.util.Map;

import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.Profiles;

/**
 * Decides which documents apply, by {@code spring.config.activate}.
 *
 * @param profiles the active profiles, or else the default ones. The last one has the highest precedence
 */
record Activation(List<String> profiles, CloudPlatform platform) {
    static Activation of(Environment environment) {
        String[] active = environment.getActiveProfiles();
        CloudPlatform platform = CloudPlatform.getActive(environment);
        return new Activation(
                List.of(active.length > 0 ? active : environment.getDefaultProfiles()), platform == null ? CloudPlatform.NONE : platform);
    }

    boolean accepts(Map<String, Object> document) {
        Binder binder = new Binder(ConfigurationPropertySources.from(List.of(new MapPropertySource("document", document))));
        String[] wanted = binder.bind("spring.config.activate.on-profile", String[].class).orElseGet(() -> new String[0]);
        return (wanted.length == 0 || Profiles.of(wanted).matches(profiles::contains))
                && binder.bind("spring.config.activate.on-cloud-platform", CloudPlatform.class).orElse(platform) == platform;
    }
}
