package io.canvass.kv.http.keys;

import java.util.List;

import io.canvass.kv.config.KvProperties;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.store.KeySpan;
import io.canvass.raft.core.Bytes;
import org.springframework.stereotype.Component;

/** Rejects unconditional writes to the prefixes that the operator has protected (RFC 6585, section 3). Thread-safe. */
@Component
final class ProtectedPrefixes {
    private static final String PROPERTY = "kv.require-precondition-prefixes";

    private final List<KeySpan> prefixes;

    ProtectedPrefixes(KvProperties settings) {
        this.prefixes = settings.requirePreconditionPrefixes().stream()
                .map(prefix -> KeySpan.prefix(Bytes.ofUtf8(prefix)))
                .toList();
    }

    boolean holds(Bytes key) {
        for (KeySpan prefix : prefixes) {
            if (prefix.contains(key)) {
                return true;
            }
        }
        return false;
    }

    /** @throws ProblemException 428 {@code precondition-required} if the key is protected */
    void require(Bytes key, String advice) {
        if (holds(key)) {
            throw refusal("The key has a prefix that " + PROPERTY + " lists", advice);
        }
    }

    /**
     * A range delete is unconditional, so it must not overlap a protected prefix.
     *
     * @throws ProblemException 428 {@code precondition-required}
     */
    void require(KeySpan span) {
        for (KeySpan prefix : prefixes) {
            if (meet(prefix, span)) {
                throw refusal("The range overlaps a prefix that " + PROPERTY + " lists",
                        "Delete the range's keys one by one, each with If-Match, or in a transaction that compares them.");
            }
        }
    }

    private static boolean meet(KeySpan one, KeySpan other) {
        return one.contains(other.start()) || other.contains(one.start());
    }

    private static ProblemException refusal(String what, String advice) {
        return Problem.of(ProblemType.PRECONDITION_REQUIRED, what + ". Writing or deleting such keys requires a precondition."
                + " Nothing was done. " + advice)
                .withMembers(json -> json.writeStringProperty("property", PROPERTY))
                .asException();
    }
}
