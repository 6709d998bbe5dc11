package io.canvass.kv.tools.migrate;

import java.net.URI;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.canvass.client.CanvassException;
import io.canvass.client.InternalCalls.Message;
import io.canvass.client.InternalCalls.Response;
import io.canvass.kv.tools.cli.ClientFailures;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.Credentials;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Retries;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.proto.kv.v1.AuthCopied;
import io.canvass.proto.kv.v1.AuthEdit;
import io.canvass.proto.kv.v1.MigratedKey;
import io.canvass.proto.kv.v1.MigratedLease;
import io.canvass.proto.kv.v1.MigrationPage;
import io.canvass.proto.kv.v1.MigrationState;
import io.canvass.proto.kv.v1.MigrationStep;

/** One session with the cluster that a migration fills. Methods throw a {@link ToolException} if they fail. Not thread-safe. */
final class MigrationTarget implements AutoCloseable {
    private static final String PATH = "/v1/migration";
    private static final String PROTOBUF = "application/x-protobuf";
    private static final int MAX_KEY_BYTES_IN_URL = 1024;
    private static final int STEP_ITEMS = 5000;
    private static final int STEP_BYTES = 1 << 20;
    /** More than the fields of a step, apart from its items. */
    private static final int STEP_OVERHEAD_BYTES = 64;

    private final Retries retries;
    private final Session nodes;
    private final long session = new SecureRandom().nextLong() | 1;
    private long sequence;
    private MigrationPage limits = MigrationPage.getDefaultInstance();
    private MigrationState state = MigrationState.getDefaultInstance();

    /** Another kvctl has claimed or ended the migration. */
    static final class TakenOver extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    MigrationTarget(List<URI> urls, Credentials access, Retries retries) {
        this.retries = retries;
        nodes = new Session(urls, urls.getFirst(), new ClusterClient(urls.getFirst(), retries.attemptTimeout(), access), retries);
    }

    void neverGiveUp() {
        retries.neverGiveUp();
    }

    /** The state in the newest response. */
    MigrationState state() {
        return state;
    }

    /** @throws TakenOver if this session has lost its claim */
    MigrationState refresh() {
        return read("").getState();
    }

    /** The cluster as of the newest read. */
    MigrationPage.Target cluster() {
        if (!limits.hasTarget()) {
            throw new ToolException(ExitStatus.REFUSED, "The node is too old for a dry run. Upgrade the cluster first.");
        }
        return limits.getTarget();
    }

    /** The next keys; empty after the last one. */
    List<MigratedKey> keysAfter(ByteString key) {
        MigrationPage page = key.size() <= MAX_KEY_BYTES_IN_URL
                ? read("?list=keys" + after(key.toByteArray()))
                : read(new Message("POST", PATH + "/keys").body("application/octet-stream", key.toByteArray()));
        return page.getKeyList();
    }

    /** The next leases; empty after the last one. */
    List<MigratedLease> leasesAfter(long id) {
        return read("?list=leases" + after(ByteBuffer.allocate(Long.BYTES).putLong(id).array())).getLeaseList();
    }

    private static String after(byte[] position) {
        return position.length == 0 ? "" : "&after=" + Base64.getUrlEncoder().withoutPadding().encodeToString(position);
    }

    private MigrationPage read(String query) {
        return read(Message.get(PATH + query));
    }

    private MigrationPage read(Message message) {
        MigrationPage page = call(message, MigrationPage.parser(), ExitStatus.UNAVAILABLE);
        limits = page.toBuilder().clearKey().clearLease().build();
        state = page.getState();
        if (sequence > 0 && state.getSession() != session) {
            throw new TakenOver();
        }
        return page;
    }

    /** @throws TakenOver if this session has lost its claim */
    void apply(MigrationStep.Builder step) {
        byte[] body = step.setSession(session).setSequence(sequence + 1).build().toByteArray();
        try {
            state = call(post(step.getKindCase().name().toLowerCase(Locale.ROOT), body), MigrationState.parser(), ExitStatus.UNKNOWN);
        } catch (ToolException e) {
            if (e.exitStatus() == ExitStatus.REFUSED && sequence > 0 && !Thread.currentThread().isInterrupted()) {
                refresh();
            }
            throw e;
        }
        sequence++;
    }

    /** @param step {@code users} to add a role or user, or {@code check-users} to change nothing */
    AuthCopied send(String step, AuthEdit edit) {
        if (edit.getSerializedSize() > stepBytes()) {
            return AuthCopied.newBuilder().setObstacle("It is too large.").build();
        }
        return call(post(step, edit.toByteArray()), AuthCopied.parser(), ExitStatus.UNKNOWN);
    }

    private static Message post(String step, byte[] body) {
        return new Message("POST", PATH + "/" + step).body(PROTOBUF, body);
    }

    int stepBytes() {
        return Math.min(STEP_BYTES, limits.getMaxStepBytes() - STEP_OVERHEAD_BYTES);
    }

    /** Divides items among steps. No part is empty, except the single part of an empty list. */
    <T extends MessageLite> List<List<T>> parts(List<T> items) {
        List<List<T>> parts = new ArrayList<>();
        int from = 0;
        long bytes = 0;
        for (int at = 0; at < items.size(); at++) {
            int size = CodedOutputStream.computeMessageSize(1, items.get(at));
            if (at > from && (at - from == STEP_ITEMS || bytes + size > stepBytes())) {
                parts.add(items.subList(from, at));
                from = at;
                bytes = 0;
            }
            bytes += size;
        }
        parts.add(items.subList(from, items.size()));
        return parts;
    }

    /** Returns the key if the cluster can store it. */
    MigratedKey requireFits(MigratedKey key) {
        List<String> misfits = misfits(key);
        if (!misfits.isEmpty()) {
            throw new ToolException(ExitStatus.REFUSED, misfits.getFirst() + " After a change in etcd, run 'kvctl migrate-etcd"
                    + " abandon', and start again. 'kvctl migrate-etcd copy --dry-run' lists all such keys.");
        }
        return key;
    }

    /** Each reason why the cluster cannot store the key. */
    List<String> misfits(MigratedKey key) {
        List<String> reasons = new ArrayList<>();
        if (key.getKey().size() > limits.getMaxKeyBytes()) {
            reasons.add("The key " + MigrationText.of(key.getKey()) + " has " + key.getKey().size() + " bytes, but the cluster allows "
                    + limits.getMaxKeyBytes() + ". Delete it in etcd.");
        }
        if (key.getValue().size() > limits.getMaxValueBytes()) {
            reasons.add("The value of " + MigrationText.of(key.getKey()) + " has " + key.getValue().size() + " bytes, but the cluster"
                    + " allows " + limits.getMaxValueBytes() + ". Raise kv.value.max-size on every node, or shrink it in etcd.");
        }
        return reasons;
    }

    /** @param lost the exit status if the request may have arrived but got no response */
    private <T> T call(Message message, Parser<T> parser, int lost) {
        return nodes.repeat(node -> {
            try {
                return parser.parseFrom(body(node.url(), node.exchange(message), lost));
            } catch (InvalidProtocolBufferException _) {
                throw new ToolException(ExitStatus.REFUSED, "The server at " + node.url() + " is not a Canvass node. Check --url.");
            } catch (CanvassException e) {
                throw new ToolException(e.outcome() == CanvassException.Outcome.UNKNOWN ? lost : ExitStatus.UNAVAILABLE,
                        String.valueOf(ClientFailures.explain(e).getMessage()));
            } catch (InterruptedException _) {
                throw Retries.interrupted();
            }
        });
    }

    private static byte[] body(String root, Response<byte[]> response, int lost) {
        int status = response.status();
        if (status == 200 && response.headers().firstValue("Content-Type").orElse("").startsWith(PROTOBUF)) {
            return response.body();
        }
        if (status == 200 || status == 404) {
            throw new ToolException(ExitStatus.REFUSED, "The server at " + root + " cannot take a migration. Check that --url names"
                    + " a Canvass node of this release.");
        }
        ToolException failure = ClusterClient.failure(ClusterClient.Answer.of(status, response.body()));
        // A load balancer reports a node's failure with these.
        throw status == 502 || status == 504 ? new ToolException(lost, String.valueOf(failure.getMessage())) : failure;
    }

    @Override
    public void close() {
        nodes.close();
    }
}
