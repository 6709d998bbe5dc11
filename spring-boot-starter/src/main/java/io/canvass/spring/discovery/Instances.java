package io.canvass.spring.discovery;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;

import io.canvass.client.Change;
import io.canvass.client.Entry;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.cloud.client.ServiceInstance;

/** The instances that are up. One thread changes them at a time. Any thread may read, and sees whole revisions. */
final class Instances {
    private static final Log LOG = LogFactory.getLog(CanvassDiscoveryClient.class);

    private final String prefix;
    private final Set<String> leased = new HashSet<>();
    /** By service and ID. Neither map changes once it is here. */
    private volatile Map<String, Map<String, InstanceRecord>> services = Map.of();

    Instances(String prefix) {
        this.prefix = prefix;
    }

    void apply(List<Change> changes) {
        Map<String, Map<String, InstanceRecord>> changed = new HashMap<>();
        for (Change change : changes) {
            String[] name = change.key().substring(prefix.length()).split("/", 2);
            if (name.length == 2 && !name[1].isEmpty()) {
                Map<String, InstanceRecord> instances = changed.computeIfAbsent(name[0], this::copy);
                Optional<InstanceRecord> instance = change.value().flatMap(entry -> ifUp(name[0], name[1], entry));
                instance.ifPresentOrElse(up -> instances.put(name[1], up), () -> instances.remove(name[1]));
                if (instance.isPresent() && change.value().flatMap(Entry::lease).isPresent()) {
                    leased.add(change.key());
                } else {
                    leased.remove(change.key());
                }
            }
        }
        Map<String, Map<String, InstanceRecord>> next = new HashMap<>(services);
        next.putAll(changed);
        next.values().removeIf(Map::isEmpty);
        services = next;
    }

    /** Also copies the instances, for {@link #isCurrent}. */
    private Map<String, InstanceRecord> copy(String service) {
        Map<String, InstanceRecord> copy = new TreeMap<>(services.getOrDefault(service, Map.of()));
        copy.replaceAll((id, old) -> new InstanceRecord(service, id, old.uri(), old.metadata()));
        return copy;
    }

    private static Optional<InstanceRecord> ifUp(String service, String id, Entry entry) {
        try {
            Properties fields = InstanceRecord.fields(entry.value());
            return InstanceRecord.isUp(fields) ? Optional.of(InstanceRecord.of(service, id, fields)) : Optional.empty();
        } catch (IllegalArgumentException e) {
            LOG.warn("Ignoring the key " + entry.key().replaceAll("\\p{Cc}", "?")
                    + " under canvass.discovery.prefix: its value needs the lines host=... and port=..., in UTF-8");
            return Optional.empty();
        }
    }

    /** Whether the key is that of an instance that is up, and has a TTL. Only the changing thread may ask. */
    boolean canExpire(String key) {
        return leased.contains(key);
    }

    /** Whether the instance's service is unchanged since the lookup that returned this object. */
    @SuppressWarnings("ReferenceEquality")
    boolean isCurrent(InstanceRecord instance) {
        return services.getOrDefault(instance.service(), Map.of()).get(instance.id()) == instance;
    }

    List<ServiceInstance> of(String service) {
        return List.copyOf(services.getOrDefault(service, Map.of()).values());
    }

    List<String> services() {
        return services.keySet().stream().sorted().toList();
    }
}
