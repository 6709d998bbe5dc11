package io.canvass.spring;

import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.context.ApplicationListener;

/** Stops the start on a Spring Boot that is too old, before a missing class or method gives a misleading error. */
final class VersionCheck implements ApplicationListener<ApplicationStartingEvent> {
    @Override
    public void onApplicationEvent(ApplicationStartingEvent event) {
        // Spring Boot 2 has no version in a repackaged jar.
        String version = String.valueOf(SpringBootVersion.getVersion());
        if (version.matches("([12]|3\\.[012])\\..*")) {
            throw new IllegalStateException(
                    "The Canvass starter needs Spring Boot 3.3 or newer, but this application has " + version);
        }
    }
}
