package io.canvass.spring.discovery;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.RegisteredKey;
import io.canvass.client.UnavailableException;
import io.canvass.spring.internal.TrialStart;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/** Keeps instances registered. Others find an instance only while its status is {@code UP}. Thread-safe. */
public final class CanvassServiceRegistry implements ServiceRegistry<Registration> {
    private static final Log LOG = LogFactory.getLog(CanvassServiceRegistry.class);
    private static final long ANNOUNCEMENT_SECONDS = 2;

    private final CanvassClient client;
    private final DiscoveryProperties properties;
    private final Map<String, Registered> registered = new ConcurrentHashMap<>();

    private record Registered(RegisteredKey key, Registration instance, String status) {}

    CanvassServiceRegistry(CanvassClient client, DiscoveryProperties properties) {
        this.client = client;
        this.properties = properties;
    }

    /**
     * Registers an instance. During an outage, this returns within twice {@code canvass.timeout}, and the instance is registered later.
     *
     * @throws IllegalStateException if the store refuses the registration
     */
    @Override
    public void register(@Nullable Registration instance) {
        register(Objects.requireNonNull(instance), InstanceRecord.UP);
    }

    void register(Registration instance, String status) {
        String name = InstanceRecord.key(properties.prefix(), instance);
        byte[] value = InstanceRecord.value(instance, status);
        if (TrialStart.current().isPresent()) {
            return;
        }
        RegisteredKey key = registered
                .compute(name, (same, known) ->
                        new Registered(known == null ? client.async().register(name, value, properties.ttl()) : known.key(), instance, status))
                .key();
        try {
            key.update(value);
        } catch (UnavailableException e) {
            LOG.warn("Canvass cannot be reached. " + name + " will be registered when it is back");
        } catch (CanvassException e) {
            deregister(instance);
            throw new IllegalStateException(name + " could not be registered. Check canvass.discovery.prefix, and that canvass.token may read"
                    + " and write the keys under it. " + e.getMessage(), e);
        }
    }

    @Override
    public void deregister(@Nullable Registration instance) {
        remove(InstanceRecord.key(properties.prefix(), Objects.requireNonNull(instance)));
    }

    private void remove(String name) {
        Registered known = registered.remove(name);
        try {
            if (known != null) {
                announceLeaving(known);
                known.key().close();
            }
        } catch (CanvassException e) {
            LOG.warn(name + " could not be deregistered, and expires after canvass.discovery.ttl: " + e.getMessage());
        }
    }

    /** A deletion alone looks like an expiry, which other applications ignore for a while after an outage. */
    private static void announceLeaving(Registered known) {
        if (known.key().isRegistered()) {
            known.key().updateAsync(InstanceRecord.value(known.instance(), InstanceRecord.OUT_OF_SERVICE))
                    .exceptionally(failure -> false)
                    .completeOnTimeout(false, ANNOUNCEMENT_SECONDS, TimeUnit.SECONDS)
                    .join();
        }
    }

    /** Sets the status of a registered instance, such as {@code OUT_OF_SERVICE}. It is written in the background. */
    @Override
    public void setStatus(Registration instance, String status) {
        String word = status.toUpperCase(Locale.ROOT);
        registered.computeIfPresent(InstanceRecord.key(properties.prefix(), instance), (name, known) -> {
            CompletableFuture<?> unused = known.key().updateAsync(InstanceRecord.value(instance, word));
            return new Registered(known.key(), instance, word);
        });
    }

    /** Returns the status as a string; {@code UNKNOWN} if this application has not registered the instance. */
    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <T> T getStatus(Registration instance) {
        Registered known = registered.get(InstanceRecord.key(properties.prefix(), instance));
        return (T) (known == null ? "UNKNOWN" : known.status());
    }

    @Override
    public void close() {
        List.copyOf(registered.keySet()).forEach(this::remove);
    }
}
