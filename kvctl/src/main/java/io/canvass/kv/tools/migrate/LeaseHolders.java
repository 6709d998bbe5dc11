package io.canvass.kv.tools.migrate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import com.google.protobuf.ByteString;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Retries;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.kv.tools.migrate.EtcdSource.LeaseTime;

/**
 * Finds programs that still renew a lease in etcd. Such a program writes nothing, but would keep its lock there while Canvass gives
 * the lock to another. A renewal moves the lease's deadline. Clients renew after a third or half of the TTL, so a lease with less
 * than half of it left has no holder. Use an instance once.
 */
final class LeaseHolders {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /** etcd rounds the remaining time down, and a client's timer may be late. */
    private static final int MARGIN_SECONDS = 2;
    private static final int MAX_NAMED = 20;

    private final EtcdSource source;
    private final MigrationText text;
    /** For each lease, the observation with the earliest deadline. */
    private final Map<Long, LeaseTime> earliest = new HashMap<>();
    private final Map<Long, ByteString> firstKeys = new HashMap<>();

    LeaseHolders(EtcdSource source, MigrationText text) {
        this.source = source;
        this.text = text;
    }

    /** Remembers a key, which tells the operator whose lease it is. */
    void attached(long lease, ByteString key) {
        firstKeys.putIfAbsent(lease, key);
    }

    /**
     * Returns those of the leases that still exist.
     *
     * @throws ToolException if one was renewed since an earlier call
     */
    List<LeaseTime> observe(List<Long> ids) {
        List<LeaseTime> leases = source.leaseTimes(ids);
        List<LeaseTime> renewed = new ArrayList<>();
        for (LeaseTime now : leases) {
            LeaseTime before = earliest.merge(now.id(), now, (one, other) -> one.endsByMillis() <= other.endsByMillis() ? one : other);
            if (now.remainingSeconds() > 0 && now.endsAfterMillis() > before.endsByMillis()) {
                if (now.term() != before.term()) {
                    throw new ToolException(ExitStatus.UNAVAILABLE, "etcd has elected a new leader, which renews all leases, so their"
                            + " holders cannot be found. The migration is not finished. Run this command again.");
                }
                renewed.add(now);
            }
        }
        if (!renewed.isEmpty()) {
            throw new ToolException(ExitStatus.REFUSED, "etcd is still in use, so the migration is not finished. Stop the programs"
                    + " that renew these leases, and run this command again:" + named(renewed));
        }
        return leases;
    }

    /** Observes each lease until it has shown that it has no holder, and names those that would need more than the limit. */
    void requireNone(Duration limit) {
        long startNanos = System.nanoTime();
        List<Long> all = List.copyOf(earliest.keySet());
        List<Long> awaited = all;
        while (!awaited.isEmpty()) {
            long leftSeconds = limit.minusNanos(System.nanoTime() - startNanos).toSeconds();
            awaited = undecided(awaited).stream().filter(lease -> secondsUntilIdle(lease) <= leftSeconds).map(LeaseTime::id).toList();
            if (!awaited.isEmpty()) {
                text.progress("Waiting to see whether " + awaited.size() + " leases are still renewed.");
                Retries.sleep(INTERVAL);
            }
        }
        List<LeaseTime> unknown = undecided(all);
        if (!unknown.isEmpty()) {
            text.report("These leases were not renewed meanwhile, but their TTLs are too long to be sure within --lease-wait. Check"
                    + " that no program still holds them in etcd:" + named(unknown));
        }
    }

    private List<LeaseTime> undecided(List<Long> ids) {
        return observe(ids).stream().filter(lease -> secondsUntilIdle(lease) > 0).toList();
    }

    private static long secondsUntilIdle(LeaseTime lease) {
        return lease.remainingSeconds() + MARGIN_SECONDS - lease.grantedSeconds() / 2;
    }

    /** The shortest TTLs come first, because locks have those. */
    private String named(List<LeaseTime> leases) {
        String more = leases.size() > MAX_NAMED ? "\n  and " + (leases.size() - MAX_NAMED) + " more" : "";
        return leases.stream()
                .sorted(Comparator.comparingLong(LeaseTime::grantedSeconds))
                .limit(MAX_NAMED)
                .map(this::line)
                .collect(Collectors.joining("", "", more));
    }

    private String line(LeaseTime lease) {
        ByteString key = firstKeys.get(lease.id());
        return "\n  lease " + Long.toHexString(lease.id()) + ", TTL " + lease.grantedSeconds() + " s, "
                + (key == null ? "no keys" : "first key " + MigrationText.of(key));
    }
}
