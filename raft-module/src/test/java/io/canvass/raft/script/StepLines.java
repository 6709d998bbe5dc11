package io.canvass.raft.script;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.Consumer;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Message;

/**
 * Writes a step's effects to the transcript in the core's order. The loop uses a different order: it sends messages
 * after all other effects.
 */
final class StepLines {
    private sealed interface Item {}

    private record Line(String words) implements Item {}

    private record Sent(Effect.Send send) implements Item {
        /**
         * Whether this is the same message. The comparison ignores the message content, because the loop adds fields to
         * some messages.
         */
        boolean is(Effect.Send other) {
            return send.to().equals(other.to())
                    && send.lane() == other.lane()
                    && send.correlation() == other.correlation()
                    && send.message() instanceof Message.Request == other.message() instanceof Message.Request;
        }
    }

    private final Consumer<String> transcript;
    private final Deque<Item> waiting = new ArrayDeque<>();

    StepLines(Consumer<String> transcript) {
        this.transcript = transcript;
    }

    void add(String line) {
        waiting.addLast(new Line(line));
    }

    void add(Effect.Send send) {
        waiting.addLast(new Sent(send));
    }

    /** Writes the effects that precede this message. A message from an earlier step precedes all effects. */
    void tellUpTo(Effect.Send leaving) {
        if (waiting.stream().anyMatch(item -> item instanceof Sent sent && sent.is(leaving))) {
            Item next = waiting.removeFirst();
            while (!(next instanceof Sent sent && sent.is(leaving))) {
                tell(next);
                next = waiting.removeFirst();
            }
        }
    }

    /** Called when the loop is done. Messages that wait for a write are left out; they are written when they are sent. */
    void tellRest() {
        for (Iterator<Item> rest = waiting.iterator(); rest.hasNext(); rest.remove()) {
            tell(rest.next());
        }
    }

    private void tell(Item item) {
        if (item instanceof Line line) {
            transcript.accept(line.words());
        }
    }
}
