package io.canvass.kv.etcd.differential;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

import io.canvass.proto.etcd.CompactionRequest;
import io.canvass.proto.etcd.DeleteRangeRequest;
import io.canvass.proto.etcd.KVGrpc;
import io.canvass.proto.etcd.LeaseGrpc;
import io.canvass.proto.etcd.LeaseLeasesRequest;
import io.canvass.proto.etcd.LeaseRevokeRequest;
import io.canvass.proto.etcd.PutRequest;
import io.canvass.proto.etcd.RangeRequest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** Both servers in the same state. Sends each call to both at once, and fails if the answers differ. */
final class Pair {
    private static final int PUTS_IN_FLIGHT = 64;

    final Side etcd;
    final Side canvass;
    final History history;

    private final Answers answers;
    private final Map<String, Long> methods = new TreeMap<>();
    private final Map<String, Long> errors = new TreeMap<>();
    private long calls;
    private long jsonCalls;

    /** Empties both servers, and brings them to the same revision. */
    Pair(Side etcd, Side canvass) {
        this.etcd = etcd;
        this.canvass = canvass;
        long revision = Math.max(empty(etcd), empty(canvass)) + 3;
        advance(etcd, revision);
        advance(canvass, revision);
        history = new History(etcd, revision);
        answers = new Answers(history);
    }

    long calls() {
        return calls;
    }

    /** The number of calls that failed, by the gRPC code and text. */
    Map<String, Long> errors() {
        return errors;
    }

    /** Counts a request that the caller sends and compares itself. */
    void count(String method) {
        calls++;
        methods.merge(method, 1L, Long::sum);
    }

    void count(Call call) {
        count(call.name());
        jsonCalls += call.post().isPresent() ? 1 : 0;
    }

    /** Sends calls that change nothing, all at once. */
    void read(List<Call> reads) {
        List<Side.Replies> expected = reads.stream().map(etcd::start).toList();
        List<Side.Replies> actual = reads.stream().map(canvass::start).toList();
        for (int i = 0; i < reads.size(); i++) {
            Call call = reads.get(i);
            compare(call, all(call, expected.get(i)), all(call, actual.get(i)));
        }
    }

    /** Returns etcd's response, which has no header if the call failed. */
    JsonNode write(Call call) {
        Side.Replies ofEtcd = etcd.start(call);
        Side.Replies ofCanvass = canvass.start(call);
        ArrayNode expected = all(call, ofEtcd);
        // A campaign may write again after the revision in its header, or write and fail.
        history.await(call.name().equals("Campaign") ? revision(etcd) : Json.number(expected.at("/0/header/revision")));
        compare(call, expected, all(call, ofCanvass));
        return expected.get(0);
    }

    /** Compares a grant, and then removes the lease. It may have expired already, or have another ID on each server. */
    void grantAndForget(Call grant) {
        ArrayNode expected = all(grant, etcd.start(grant));
        ArrayNode actual = all(grant, canvass.start(grant));
        revoke(etcd, Json.number(expected.at("/0/ID")));
        revoke(canvass, Json.number(actual.at("/0/ID")));
        compare(grant, expected, actual);
    }

    @Override
    public String toString() {
        return calls + " calls, " + jsonCalls + " of them as JSON: " + methods + "\nErrors over gRPC: " + errors;
    }

    private void compare(Call call, ArrayNode expected, ArrayNode actual) {
        count(call);
        String status = expected.get(expected.size() - 1).required(Side.END).asString();
        if (call.post().isEmpty() && !status.equals("OK")) {
            errors.merge(status, 1L, Long::sum);
        }
        KnownDifferences.updateStatus(expected);
        expected.forEach(Answers::withoutIdentity);
        actual.forEach(Answers::withoutIdentity);
        if (!expected.equals(actual) && !answers.normalize(call, expected).equals(answers.normalize(call, actual))) {
            Answers.requireSame("The answers differ: " + call, expected, actual);
        }
    }

    private static ArrayNode all(Call call, Side.Replies replies) {
        try {
            return replies.all();
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + ": " + call, e);
        }
    }

    /** Returns the revision. */
    private static long empty(Side side) {
        LeaseGrpc.newBlockingStub(side.channel())
                .withDeadlineAfter(Side.PATIENCE)
                .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                .getLeasesList()
                .forEach(lease -> revoke(side, lease.getID()));
        return kv(side).deleteRange(DeleteRangeRequest.newBuilder().setKey(Keys.ZERO).setRangeEnd(Keys.ZERO).build())
                .getHeader()
                .getRevision();
    }

    /** Ends with a deletion and a compaction. */
    private static void advance(Side side, long revision) {
        Call put = Call.grpc(KVGrpc.getPutMethod(), PutRequest.newBuilder().setKey(Keys.ZERO).build());
        for (long missing = revision - 1 - revision(side); missing > 0; missing -= PUTS_IN_FLIGHT) {
            LongStream.range(0, Math.min(missing, PUTS_IN_FLIGHT)).mapToObj(_ -> side.start(put)).toList().forEach(Side.Replies::all);
        }
        Answers.requireSame("The first revision of " + side, revision, empty(side));
        kv(side).compact(CompactionRequest.newBuilder().setRevision(revision).build());
    }

    private static void revoke(Side side, long lease) {
        side.start(Call.grpc(LeaseGrpc.getLeaseRevokeMethod(), LeaseRevokeRequest.newBuilder().setID(lease).build())).all();
    }

    private static long revision(Side side) {
        return kv(side).range(RangeRequest.newBuilder().setKey(Keys.ZERO).build()).getHeader().getRevision();
    }

    private static KVGrpc.KVBlockingStub kv(Side side) {
        return KVGrpc.newBlockingStub(side.channel()).withDeadlineAfter(Side.PATIENCE);
    }
}
