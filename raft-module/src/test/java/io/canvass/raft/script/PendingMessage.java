package io.canvass.raft.script;

import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.simulation.TraceText;

/**
 * A message that stays in flight until the script delivers or drops it.
 *
 * @param number its position in the order of sending, from 1
 * @param life the sender's incarnation; a response reaches only the incarnation that sent the request
 */
record PendingMessage(long number, String from, long life, String to, Lane lane, long correlation, Message message) {
    String words() {
        return TraceText.of(message);
    }

    /** Whether it has this sender and receiver, and its description has this prefix. */
    boolean is(String sender, String receiver, String beginning) {
        return from.equals(sender) && to.equals(receiver) && words().startsWith(beginning);
    }

    @Override
    public String toString() {
        return "m" + number + " " + from + " -> " + to + " " + words();
    }
}
