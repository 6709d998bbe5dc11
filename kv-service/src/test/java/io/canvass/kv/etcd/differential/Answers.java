package io.canvass.kv.etcd.differential;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import com.google.protobuf.Message;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.LeaseGrantRequest;
import io.canvass.proto.etcd.LeaseLeasesRequest;
import io.canvass.proto.etcd.LeaseTimeToLiveRequest;
import io.canvass.proto.etcd.RangeRequest;
import io.canvass.proto.etcd.RequestOp;
import io.canvass.proto.etcd.TxnRequest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Removes from an answer what two correct servers may answer differently: the IDs of the cluster and member, the term, a lease
 * ID that the server chose, the remaining TTL, the order of leases and of their keys, and the order of ties. A value is replaced
 * only if it is plausible, so that a wrong or missing one still differs.
 */
final class Answers {
    private final History history;
    private final long begunNanos = System.nanoTime();

    Answers(History history) {
        this.history = history;
    }

    /** Changes the replies in place, except for their headers. */
    ArrayNode normalize(Call call, ArrayNode replies) {
        ObjectNode first = (ObjectNode) replies.get(0);
        Message request = call.requests().getFirst();
        switch (request) {
            case RangeRequest range -> orderTies(range, first);
            case TxnRequest txn -> orderTies(txn, first);
            case LeaseGrantRequest grant when grant.getID() == 0 -> replaceIfNonzero(first, "ID");
            case LeaseLeasesRequest _ -> sort(first.path("leases"));
            case LeaseTimeToLiveRequest _ -> {
                sort(first.path("keys"));
                replaceRemainingTtl(first);
            }
            default -> {}
        }
        return replies;
    }

    /** Changes only the reply's own header. Those inside a transaction's response must be equal. */
    static JsonNode withoutIdentity(JsonNode reply) {
        if ((reply.has("result") ? reply.get("result") : reply).path("header") instanceof ObjectNode header) {
            replaceIfNonzero(header, "cluster_id");
            replaceIfNonzero(header, "member_id");
            replaceIfNonzero(header, "raft_term");
        }
        return reply;
    }

    static void requireSame(String what, Object etcd, Object canvass) {
        if (!etcd.equals(canvass)) {
            throw new AssertionError(what + "\n   etcd: " + Call.shortened(etcd) + "\nCanvass: " + Call.shortened(canvass));
        }
    }

    private static void replaceIfNonzero(ObjectNode object, String field) {
        JsonNode value = object.path(field);
        if (value.isString() && !value.asString().equals("0") && value.asString().chars().allMatch(Character::isDigit)) {
            object.put(field, "any");
        }
    }

    private void replaceRemainingTtl(ObjectNode answer) {
        long usedSeconds = Json.number(answer.path("grantedTTL")) - Json.number(answer.path("TTL"));
        long runSeconds = Duration.ofNanos(System.nanoTime() - begunNanos).toSeconds();
        if (answer.has("grantedTTL") && answer.path("TTL").isString() && usedSeconds >= 0 && usedSeconds <= runSeconds + 1) {
            answer.put("TTL", "remaining");
        }
    }

    private static void sort(JsonNode list) {
        if (list instanceof ArrayNode array) {
            List<JsonNode> sorted = array.valueStream().sorted(Comparator.comparing(JsonNode::toString)).toList();
            array.removeAll().addAll(sorted);
        }
    }

    private void orderTies(TxnRequest txn, JsonNode answer) {
        List<RequestOp> branch = answer.has("succeeded") ? txn.getSuccessList() : txn.getFailureList();
        for (int i = 0; i < branch.size(); i++) {
            JsonNode response = answer.path("responses").path(i);
            if (branch.get(i).hasRequestRange()) {
                orderTies(branch.get(i).getRequestRange(), response.path("response_range"));
            } else if (branch.get(i).hasRequestTxn()) {
                orderTies(branch.get(i).getRequestTxn(), response.path("response_txn"));
            }
        }
    }

    /** Sorts each run of ties. If the limit cuts the last run, either server may keep any of its entries. */
    private void orderTies(RangeRequest range, JsonNode answer) {
        if (range.getSortTarget() == RangeRequest.SortTarget.KEY || !(answer.path("kvs") instanceof ArrayNode entries)) {
            return;
        }
        List<ArrayNode> runs = new ArrayList<>();
        Object last = "";
        for (JsonNode entry : entries) {
            Object value = original(range, entry).map(original -> sortValue(range, original)).orElse(entry);
            if (!value.equals(last)) {
                runs.add(Json.NODES.arrayNode());
            }
            runs.getLast().add(entry);
            last = value;
        }
        runs.forEach(Answers::sort);
        if (answer.has("more") && !runs.isEmpty()) {
            long distinct = runs.removeLast().valueStream().distinct().count();
            runs.add(Json.NODES.arrayNode().add(distinct + " entries with " + last));
        }
        entries.removeAll();
        runs.forEach(entries::addAll);
    }

    /** The entry with its value. Empty if etcd never had it, or if it is outside the range. */
    private Optional<KeyValue> original(RangeRequest range, JsonNode entry) {
        return history.written(Json.bytes(entry.path("key")), Json.number(entry.path("mod_revision")))
                .filter(written -> Keys.covers(range.getKey(), range.getRangeEnd(), written.getKey()))
                .filter(written -> Json.of(range.getKeysOnly() ? written.toBuilder().clearValue().build() : written).equals(entry));
    }

    private static Object sortValue(RangeRequest range, KeyValue entry) {
        return switch (range.getSortTarget()) {
            case VERSION -> entry.getVersion();
            case CREATE -> entry.getCreateRevision();
            case MOD -> entry.getModRevision();
            case VALUE -> Json.of(entry).path("value");
            case KEY, UNRECOGNIZED -> Json.of(entry).path("key");
        };
    }
}
