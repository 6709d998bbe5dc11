package io.canvass.spring.lock;

import java.time.Duration;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of locks and elections.
 *
 * @param prefix Prefix of the names of all locks and elections of this application.
 * @param ttl Time for which a lock or a leadership outlives a crashed holder, from 1s to 1d.
 */
@ConfigurationProperties("canvass.lock")
public record LockProperties(@DefaultValue("") String prefix, @DefaultValue("10s") Duration ttl) {
    public LockProperties {
        if (ttl.compareTo(Duration.ofSeconds(1)) < 0 || ttl.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("canvass.lock.ttl must be between 1s and 1d, but is " + ttl);
        }
    }
}
