package io.canvass.kv.store;

import java.util.List;
import java.util.Optional;

import io.canvass.kv.store.model.EntryFaultException;
import io.canvass.proto.kv.v1.Alarm;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the entries that this process skipped because of a bug, to raise an alarm. Thread-safe. */
final class RefusedEntries {
    private static final Logger LOG = LoggerFactory.getLogger(RefusedEntries.class);

    private volatile Optional<Seen> seen = Optional.empty();

    private record Seen(long count, long firstIndex, long lastIndex, String lastCause) {}

    /** Called by the applier's thread only. */
    void add(EntryFaultException fault) {
        LOG.error("{}. All replicas skip it, and nothing was written. This is a fault in Canvass, not in the data: report it with"
                + " this stack trace", fault.getMessage(), fault);
        long index = fault.entry().index();
        Seen first = seen.orElse(new Seen(0, index, index, ""));
        seen = Optional.of(new Seen(first.count() + 1, first.firstIndex(), index, String.valueOf(fault.getCause())));
    }

    static void logLostResult(EntryFaultException fault) {
        LOG.error("The entry at index {} was applied, but its result could not be built. This is a fault in Canvass, not in the"
                + " data: report it with this stack trace", fault.entry().index(), fault.getCause());
    }

    List<Alarm> alarms() {
        return seen.map(entries -> entries.count() + " log entries could not be applied because of a fault in Canvass, and all"
                + " replicas skipped them: first index " + entries.firstIndex() + ", last index " + entries.lastIndex() + " ("
                + entries.lastCause() + ")")
                .map(detail -> Alarm.newBuilder().setCode("ENTRY_REFUSED").setDetail(detail).build())
                .stream().toList();
    }
}
