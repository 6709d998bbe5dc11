package io.canvass.spring.discovery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;

import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.Change;
import io.canvass.client.KeyRange;
import io.canvass.client.PrefixCache;
import io.canvass.spring.internal.TrialStart;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Answers from memory. It follows only the services that were asked for, because otherwise each registration would
 * reach every application. An outage leaves the last known instances.
 */
final class CanvassDiscoveryClient implements DiscoveryClient, AutoCloseable {
    private static final Log LOG = LogFactory.getLog(CanvassDiscoveryClient.class);
    /** For more services, one watch follows the whole registry. */
    private static final int MAX_SERVICES = 64;

    private final CanvassClient client;
    private final DiscoveryProperties properties;
    private final LongConsumer changed;
    /** By prefix. Its monitor guards the changes of each part, and {@link #version}. */
    private final Map<String, Part> parts = new ConcurrentHashMap<>();
    private long version;
    private @Nullable Thread prober;
    private volatile boolean closed;

    /** One service, or the whole registry. */
    private record Part(PrefixCache cache, Instances instances, OutageGuard guard) {}

    /** @param changed gets a higher number at each change after a first load, usually the store's revision */
    CanvassDiscoveryClient(CanvassClient client, DiscoveryProperties properties, LongConsumer changed) {
        this.client = client;
        this.properties = properties;
        this.changed = changed;
    }

    private Optional<Part> find(String prefix) {
        return Optional.ofNullable(parts.getOrDefault(properties.prefix(), parts.get(prefix)));
    }

    /** Concurrent first lookups each load the instances, so that none waits for another one's timeout. */
    private Instances load(String prefix) {
        if (TrialStart.current().isPresent()) {
            return new Instances(properties.prefix());
        }
        return find(prefix).orElseGet(() -> {
            String wanted = parts.size() < MAX_SERVICES ? prefix : properties.prefix();
            boolean replaces = wanted.equals(properties.prefix()) && !parts.isEmpty();
            Part part = adopt(wanted, client.cache(wanted));
            if (replaces) {
                // The closed parts may have missed a change.
                changed.accept(apply(part, List.of(), 0));
            }
            return part;
        }).instances();
    }

    private synchronized Part adopt(String prefix, PrefixCache loaded) {
        Part part = new Part(
                loaded, new Instances(properties.prefix()), new OutageGuard(properties.ttl(), System::nanoTime));
        Optional<Part> earlier = find(prefix);
        if (earlier.isPresent() || closed) {
            loaded.close();
            return earlier.orElse(part);
        }
        AtomicBoolean loading = new AtomicBoolean(true);
        loaded.addListener((snapshot, changes) -> {
            long number;
            synchronized (parts) {
                if (!loaded.isCurrent()) {
                    // The changes lead to the state of another cluster, where the instances have yet to register.
                    part.guard().interrupted();
                }
                number = apply(part, withoutKept(changes, part), snapshot.revision());
            }
            if (!loading.getAndSet(false)) {
                changed.accept(number);
            }
        });
        parts.put(prefix, part);
        if (prefix.equals(properties.prefix())) {
            parts.values().stream().filter(other -> !other.equals(part)).forEach(other -> other.cache().close());
            parts.keySet().retainAll(Set.of(prefix));
        }
        if (prober == null) {
            prober = new Thread(() -> keepProbing(part.guard().interval()), "canvass-discovery");
            prober.setDaemon(true);
            prober.start();
        }
        return part;
    }

    private static List<Change> withoutKept(List<Change> changes, Part part) {
        List<Change> due = new ArrayList<>();
        for (Change change : changes) {
            String key = change.key();
            part.guard().forget(key);
            if (change.value().isPresent() || !part.instances().canExpire(key) || !part.guard().keep(key)) {
                due.add(change);
            }
        }
        return due;
    }

    private long apply(Part part, List<Change> changes, long revision) {
        synchronized (parts) {
            part.instances().apply(changes);
            version = Math.max(version + 1, revision);
            return version;
        }
    }

    /** The watch does not show every outage: a proxy that loses its route refuses new requests, but keeps open streams. */
    private void keepProbing(Duration interval) {
        while (!closed) {
            try {
                TimeUnit.NANOSECONDS.sleep(interval.toNanos());
                reach();
                parts.values().stream().filter(part -> part.cache().isCurrent()).forEach(this::reached);
            } catch (InterruptedException e) {
                return;
            } catch (CanvassException e) {
                LOG.debug("The registry cannot be reached", e);
            } catch (RuntimeException | Error e) {
                LOG.error("A listener of the registry failed", e);
            }
        }
    }

    /** No service has an empty name, so this range is empty. */
    private void reach() {
        client.count(KeyRange.prefix(properties.prefix() + "/"));
    }

    private void reached(Part part) {
        long number;
        synchronized (parts) {
            List<Change> ended = part.guard().reached().stream().map(key -> new Change(key, Optional.empty())).toList();
            if (ended.isEmpty()) {
                return;
            }
            number = apply(part, ended, version);
        }
        changed.accept(number);
    }

    /** See {@link Instances#isCurrent}. */
    boolean isCurrent(InstanceRecord instance) {
        return find(prefixOf(instance.service())).filter(part -> part.instances().isCurrent(instance)).isPresent();
    }

    private String prefixOf(String service) {
        return properties.prefix() + service + "/";
    }

    @Override
    public String description() {
        return "Canvass";
    }

    @Override
    public List<ServiceInstance> getInstances(String service) {
        return load(prefixOf(service)).of(service);
    }

    @Override
    public List<String> getServices() {
        return load(properties.prefix()).services();
    }

    /** An outage must not take a working application out of service. The indicator {@code canvass} shows it. */
    @Override
    public void probe() {}

    @Override
    public synchronized void close() {
        closed = true;
        Optional.ofNullable(prober).ifPresent(Thread::interrupt);
        parts.values().forEach(part -> part.cache().close());
    }
}
