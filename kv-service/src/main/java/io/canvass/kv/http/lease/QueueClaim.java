package io.canvass.kv.http.lease;

import java.io.IOException;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import com.google.protobuf.ByteString;
import io.canvass.kv.http.json.JsonBody;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.Durations;
import io.canvass.kv.http.request.ETagCondition;
import io.canvass.kv.http.request.KeyPath;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RawPath;
import io.canvass.kv.store.ApplyLimits;
import io.canvass.kv.store.KvQueries.Change;
import io.canvass.proto.kv.v1.Command;
import io.canvass.proto.kv.v1.LockAcquire;
import io.canvass.proto.kv.v1.LockRelease;
import io.canvass.raft.core.Bytes;
import jakarta.servlet.http.HttpServletRequest;

/**
 * A parsed {@code PUT} request for a lock or election.
 *
 * @param lease an existing lease; if empty, an anonymous lease is created with {@code ttl}
 * @param ttl zero if a lease is given
 * @param waitTime how long to wait in the queue; may be zero
 */
record QueueClaim(QueueKind kind, Bytes name, String claimant, OptionalLong lease, Duration ttl, Duration waitTime) {
    private static final String WAIT = "wait";
    private static final String TTL = "ttl";
    private static final String LEASE = "lease";

    /** @throws ProblemException 400 */
    static QueueClaim of(QueueKind kind, HttpServletRequest request, Duration maxWait) throws IOException {
        Bytes name = name(kind, request);
        QueryParameters query = QueryParameters.parse(request.getQueryString(), List.of(WAIT));
        Duration waitTime = query.text(WAIT)
                .map(text -> Durations.parse("The query parameter 'wait'", text, Duration.ZERO, maxWait))
                .orElse(Duration.ZERO);
        requireUnconditional(kind, request);
        JsonBody body = JsonBody.read(request, List.of(kind.claimant(), TTL, LEASE));
        String claimant = body.required(kind.claimant());
        requireName(kind, claimant);
        Optional<String> ttl = body.text(TTL);
        Optional<String> lease = body.text(LEASE);
        if (ttl.isPresent() == lease.isPresent()) {
            throw QueryParameters.invalid("The body must have either 'ttl', to create a lease for the " + kind.noun()
                    + ", or 'lease', to use an existing one; it has " + (ttl.isPresent() ? "both." : "neither."));
        }
        return new QueueClaim(
                kind,
                name,
                claimant,
                lease.isPresent() ? OptionalLong.of(LeaseRequests.id(lease.get())) : OptionalLong.empty(),
                ttl.map(LeaseRequests::ttl).orElse(Duration.ZERO),
                waitTime);
    }

    /** @throws ProblemException 400 {@code invalid-key} */
    static Bytes name(QueueKind kind, HttpServletRequest request) {
        return KeyPath.text(RawPath.of(request).substring(kind.root().length()), ApplyLimits.MAX_NAME_BYTES);
    }

    private static void requireUnconditional(QueueKind kind, HttpServletRequest request) {
        if (!(ETagCondition.of(request) instanceof ETagCondition.None)) {
            throw QueryParameters.invalid("If-Match and If-None-Match cannot be used to acquire the " + kind.noun()
                    + ". Status 201 means acquired, and 200 means that the same " + kind.claimant() + " renewed it.");
        }
    }

    private static void requireName(QueueKind kind, String claimant) {
        int bytes;
        try {
            bytes = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(claimant)).remaining();
        } catch (CharacterCodingException e) {
            throw QueryParameters.invalid("The field '" + kind.claimant() + "' contains an unpaired Unicode surrogate.");
        }
        if (bytes < 1 || bytes > ApplyLimits.MAX_NAME_BYTES) {
            throw QueryParameters.invalid("The field '" + kind.claimant() + "' is " + bytes
                    + " bytes long in UTF-8. Its length must be from 1 to " + ApplyLimits.MAX_NAME_BYTES + ".");
        }
    }

    Change.Lock queue() {
        return new Change.Lock(kind.space(), name);
    }

    /**
     * @param longer added to the TTL of an anonymous lease
     * @param claimId identifies the request in the log; 0 if the request will never withdraw from the queue
     * @param token restricts the command to this ticket; 0 if the command may create a ticket
     */
    Command acquire(Duration longer, long claimId, long token) {
        LockAcquire.Builder acquire = LockAcquire.newBuilder()
                .setSpace(kind.space())
                .setName(ByteString.copyFrom(name.array()))
                .setOwner(ByteString.copyFromUtf8(claimant))
                .setClaim(claimId)
                .setToken(token)
                .setWait(!waitTime.isZero());
        lease.ifPresentOrElse(
                acquire::setLease,
                () -> acquire.setTtlMillis(Math.min(ttl.plus(longer).toMillis(), ApplyLimits.MAX_TTL_MILLIS)));
        return Command.newBuilder().setLockAcquire(acquire).build();
    }

    static LockRelease release(QueueKind kind, Bytes name, long token) {
        return LockRelease.newBuilder()
                .setSpace(kind.space())
                .setName(ByteString.copyFrom(name.array()))
                .setToken(token)
                .build();
    }
}
