package io.canvass.kv.tools.keys.undo;

import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Base64;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.tools.cli.ApiJson;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.keys.undo.Change.Action;
import io.canvass.raft.core.Bytes;
import tools.jackson.databind.node.ObjectNode;

/** Counts and prints what an undo finds and does. */
abstract sealed class UndoReport {
    final PrintWriter out;
    private final Map<Action, Long> counts = new EnumMap<>(Action.class);

    private UndoReport(PrintWriter out) {
        this.out = out;
    }

    final long count(Action action) {
        return counts.getOrDefault(action, 0L);
    }

    final void add(Action action, Difference difference) {
        counts.merge(action, 1L, Long::sum);
        print(action, difference);
    }

    final void conflict(Change change) {
        add(Action.CONFLICT, new Difference(change.key(), Optional.empty(), Optional.empty()));
    }

    abstract void print(Action action, Difference difference);

    /** @param revision the revision that the earlier state was compared with */
    abstract void planned(long revision);

    abstract void finished(long revision, long written);

    static final class Text extends UndoReport {
        private static final int CONTEXT_BYTES = 20;

        private final long maxLines;

        /** @param maxLines for each action, so that many new keys hide no deletion; conflicts are always listed */
        Text(PrintWriter out, long maxLines) {
            super(out);
            this.maxLines = maxLines;
        }

        @Override
        void print(Action action, Difference difference) {
            if (count(action) <= maxLines || action == Action.CONFLICT) {
                out.printf("%-8s  %s%s%n", action.word(), Printable.key(difference.key().array()), action.writes() ? "  " + values(difference) : "");
                Output.require(out);
            } else if (count(action) - 1 == maxLines) {
                out.printf("%-8s  ... (--dry-run lists all)%n", action.word());
            }
        }

        /** Leaves out a long common beginning, which would hide the change. */
        private static String values(Difference difference) {
            List<byte[]> values = Stream.concat(difference.current().stream(), difference.earlier().stream())
                    .map(entry -> entry.value().array())
                    .toList();
            int start = values.stream().allMatch(value -> Printable.utf8(value).isPresent()) ? shownFrom(values.getFirst(), values.getLast()) : 0;
            return values.stream()
                    .map(value -> (start > 0 ? "..." : "") + Printable.preview(Arrays.copyOfRange(value, start, value.length)))
                    .collect(Collectors.joining(" -> "));
        }

        private static int shownFrom(byte[] one, byte[] other) {
            int start = Arrays.mismatch(one, other) - CONTEXT_BYTES;
            // Steps back over UTF-8's continuation bytes.
            while (start > 0 && (one[start] & 0xc0) == 0x80) {
                start--;
            }
            return start < CONTEXT_BYTES ? 0 : start;
        }

        @Override
        void planned(long revision) {
            out.println("Compared with revision " + revision + ": " + count(Action.CREATE) + " to create, " + count(Action.UPDATE)
                    + " to update, " + count(Action.DELETE) + " to delete.");
            leftAlone(Action.LEASED, "because of a lease");
            leftAlone(Action.SHEDLOCK, "because of ShedLock");
            leftAlone(Action.KEEP, "as requested");
        }

        @Override
        void finished(long revision, long written) {
            out.println(written == 0
                    ? "Nothing was changed."
                    : "Changed " + keys(written) + (revision == 0 ? "." : ". To reverse this, undo to --revision " + revision + "."));
            leftAlone(Action.CONFLICT, "because of a write after the preview");
        }

        private void leftAlone(Action action, String why) {
            if (count(action) > 0) {
                out.println("Left alone " + why + ": " + keys(count(action)) + ".");
            }
        }

        private static String keys(long count) {
            return count + (count == 1 ? " key" : " keys");
        }
    }

    /** One object for each key, and a last one with the totals. */
    static final class Json extends UndoReport {
        Json(PrintWriter out) {
            super(out);
        }

        @Override
        void print(Action action, Difference difference) {
            ObjectNode line = ApiJson.object().put("action", action.word());
            put(line, "key", difference.key(), Base64.getUrlEncoder().withoutPadding());
            difference.current().ifPresent(entry -> put(line, "from", entry.value(), Base64.getEncoder()));
            difference.earlier().ifPresent(entry -> put(line, "to", entry.value(), Base64.getEncoder()));
            JsonOutput.print(out, line);
        }

        private static void put(ObjectNode line, String name, Bytes bytes, Base64.Encoder encoder) {
            Printable.utf8(bytes.array())
                    .ifPresentOrElse(text -> line.put(name, text), () -> line.put(name + "64", encoder.encodeToString(bytes.array())));
        }

        @Override
        void planned(long revision) {}

        @Override
        void finished(long revision, long written) {
            ObjectNode totals = ApiJson.object().put("comparedRevision", revision).put("written", written);
            for (Action action : Action.values()) {
                totals.put(action.word(), count(action));
            }
            JsonOutput.print(out, totals);
        }
    }
}
