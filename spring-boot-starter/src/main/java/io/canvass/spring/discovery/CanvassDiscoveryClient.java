package io.canvass.spring.discovery;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongConsumer;

import io.canvass.client.CanvassClient;
import io.canvass.client.Change;
import io.canvass.client.Entry;
import io.canvass.client.PrefixCache;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Answers from memory. The first lookup loads the registry, and an outage leaves the last known instances. */
final class CanvassDiscoveryClient implements DiscoveryClient, AutoCloseable {
    private static final Log LOG = LogFactory.getLog(CanvassDiscoveryClient.class);

    private final CanvassClient client;
    private final String prefix;
    private final LongConsumer changed;
    /** The instances that are up, by service and ID. */
    private final Map<String, Map<String, ServiceInstance>> services = new ConcurrentHashMap<>();
    private volatile @Nullable PrefixCache cache;
    private boolean closed;

    /** @param changed gets the revision of each change after the first load */
    CanvassDiscoveryClient(CanvassClient client, String prefix, LongConsumer changed) {
        this.client = client;
        this.prefix = prefix;
        this.changed = changed;
    }

    /** Concurrent first lookups each load the registry, so that none waits for another one's timeout. */
    private PrefixCache load() {
        PrefixCache loaded = cache;
        return loaded != null ? loaded : adopt(client.cache(prefix));
    }

    private synchronized PrefixCache adopt(PrefixCache loaded) {
        PrefixCache earlier = cache;
        if (earlier != null || closed) {
            loaded.close();
            return earlier != null ? earlier : loaded;
        }
        Thread loader = Thread.currentThread();
        loaded.addListener((snapshot, changes) -> {
            changes.forEach(this::apply);
            if (!Thread.currentThread().equals(loader)) {
                changed.accept(snapshot.revision());
            }
        });
        cache = loaded;
        return loaded;
    }

    private void apply(Change change) {
        String[] name = change.key().substring(prefix.length()).split("/", 2);
        if (name.length < 2 || name[1].isEmpty()) {
            return;
        }
        Optional<ServiceInstance> instance = change.value().flatMap(entry -> ifUp(name[0], name[1], entry));
        Map<String, ServiceInstance> instances = services.getOrDefault(name[0], new ConcurrentSkipListMap<>());
        instance.ifPresentOrElse(up -> instances.put(name[1], up), () -> instances.remove(name[1]));
        if (instances.isEmpty()) {
            services.remove(name[0]);
        } else {
            services.put(name[0], instances);
        }
    }

    private static Optional<ServiceInstance> ifUp(String service, String id, Entry entry) {
        try {
            Properties fields = InstanceRecord.fields(entry.text());
            return InstanceRecord.isUp(fields) ? Optional.of(InstanceRecord.of(service, id, fields)) : Optional.empty();
        } catch (IllegalArgumentException e) {
            LOG.warn("Ignoring the key " + entry.key().replaceAll("\\p{Cc}", "?")
                    + " under canvass.discovery.prefix: its value needs the lines host=... and port=...");
            return Optional.empty();
        }
    }

    @Override
    public String description() {
        return "Canvass";
    }

    @Override
    public List<ServiceInstance> getInstances(String service) {
        load();
        return List.copyOf(services.getOrDefault(service, Map.of()).values());
    }

    @Override
    public List<String> getServices() {
        load();
        return services.keySet().stream().sorted().toList();
    }

    @Override
    public void probe() {
        if (!load().isCurrent()) {
            throw new IllegalStateException("Canvass cannot be reached, so the known instances may be stale");
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        Optional.ofNullable(cache).ifPresent(PrefixCache::close);
    }
}
