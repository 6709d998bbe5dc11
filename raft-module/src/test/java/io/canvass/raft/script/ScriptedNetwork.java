package io.canvass.raft.script;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.canvass.raft.core.Effect;
import io.canvass.raft.core.Message;
import org.jspecify.annotations.Nullable;

/** The messages in flight, in the order of sending, and the links that are cut. */
final class ScriptedNetwork {
    private record Asked(long life, long correlation) {}

    private record Way(String from, String to) {}

    private final List<PendingMessage> pending = new ArrayList<>();
    private final Set<Way> cut = new HashSet<>();
    /** Requests by the correlation ID given to the receiver. */
    private final Map<Long, Asked> asked = new HashMap<>();
    /** The newest request for each sender and receiver. */
    private final Map<Way, Asked> newest = new HashMap<>();
    private long sent;
    private long delivered;

    /** @return false if the message was lost on a cut link */
    boolean send(PendingMessage letter) {
        if (cut.contains(new Way(letter.from(), letter.to()))) {
            return false;
        }
        pending.add(letter);
        return true;
    }

    PendingMessage letter(String from, long life, Effect.Send send) {
        if (send.message() instanceof Message.Request) {
            newest.put(new Way(from, send.to().nodeId()), new Asked(life, send.correlation()));
        }
        return new PendingMessage(++sent, from, life, send.to().nodeId(), send.lane(), send.correlation(), send.message());
    }

    List<PendingMessage> pending() {
        return List.copyOf(pending);
    }

    void take(PendingMessage letter) {
        if (!pending.remove(letter)) {
            throw new ScriptException(letter + " is not in flight");
        }
    }

    /** The oldest message on this link whose description has this prefix. */
    PendingMessage find(String from, String to, String beginning) {
        return pending.stream()
                .filter(letter -> letter.is(from, to, beginning))
                .findFirst()
                .orElseThrow(() -> new ScriptException("No message starting with '" + beginning + "' is in flight from "
                        + from + " to " + to + "; in flight: " + pending));
    }

    /**
     * The correlation ID to deliver with the message: a new one for a request, the original one for a response. Null if
     * the requesting process has ended.
     */
    @Nullable Long correlation(PendingMessage letter, long receiversLife) {
        return switch (letter.message()) {
            case Message.Request r -> {
                asked.put(++delivered, new Asked(letter.life(), letter.correlation()));
                yield delivered;
            }
            case Message.Response r -> {
                Asked question = asked.get(letter.correlation());
                if (question == null) {
                    throw new ScriptException(letter + " answers no request");
                }
                yield question.life() == receiversLife ? question.correlation() : null;
            }
        };
    }

    /**
     * Returns the correlation ID of the newest request sent to the responder. A faulty transport might attach this ID
     * to an older response.
     */
    long mixedUp(PendingMessage response) {
        Asked question = newest.get(new Way(response.to(), response.from()));
        if (question == null || !(response.message() instanceof Message.Response)) {
            throw new ScriptException(response + " cannot be taken for an answer to another request");
        }
        return question.correlation();
    }

    void cut(String from, String to) {
        cut.add(new Way(from, to));
    }

    void mend(String from, String to) {
        cut.remove(new Way(from, to));
    }

    void mendAll() {
        cut.clear();
    }
}
