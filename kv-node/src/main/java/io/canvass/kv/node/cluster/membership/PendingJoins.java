package io.canvass.kv.node.cluster.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.canvass.kv.node.replication.AgreedVersion;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.proto.kv.v1.JoinReply;
import io.canvass.proto.kv.v1.JoinRequest;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.Configuration.Promotion;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftStatus;

/** The leader's pending join requests. A request expires unless the node repeats it. Thread-safe. */
final class PendingJoins {
    /** A join request expires if it is not repeated within this time. */
    static final Duration PATIENCE = Duration.ofSeconds(10);

    /** An observer that is disconnected for this long may be replaced by a new directory of the same node. */
    static final Duration OBSERVER_GONE = Duration.ofSeconds(10);

    private static final int MAX_ADDRESS = 512;
    private static final String ACCEPTED = "its request was accepted";

    private final Function<String, CompletableFuture<NodeInfo>> ask;
    private final boolean autoJoin;
    private final Duration replaceAfter;
    private final LongSupplier nanoTime;
    private final JoinAlarms alarms;
    // Guarded by this. Limited to the maximum number of members.
    private final Map<ReplicaKey, PendingJoin> joins = new LinkedHashMap<>();

    /**
     * @param oldAddress the replica's address in the configuration, if it has moved
     * @param askedAtNanos the time of its latest request
     * @param verified whether this replica has responded at the address it gave
     * @param answer the status to report on its next request
     */
    private record PendingJoin(
            Request request, Optional<String> oldAddress, long askedAtNanos, boolean verified, String answer) {
        PendingJoin asked(Request again, long atNanos) {
            return new PendingJoin(again, oldAddress, atNanos, verified && again.address().equals(request.address()), answer);
        }

        PendingJoin told(boolean nowVerified, String nextAnswer) {
            return new PendingJoin(request, oldAddress, askedAtNanos, nowVerified, nextAnswer);
        }
    }

    /**
     * Why a node cannot join.
     *
     * @param besideMember whether a member with its node ID is connected, which proves that there are two nodes
     * @param needsOperator whether only an operator can resolve it
     */
    private record Objection(String why, boolean besideMember, boolean needsOperator) {
        static Objection passing(String why) {
            return new Objection(why, false, false);
        }
    }

    /**
     * @param lastIndex the node's last log index; 0 for an empty log
     * @param committedIndex the node's commit index
     * @param besideMember whether an earlier request was refused because a member with its node ID was connected
     */
    private record Request(
            ReplicaKey key, String address, MemberMetadata metadata, long lastIndex, long committedIndex, boolean besideMember) {
        private Request {
            if (committedIndex < 0 || committedIndex > lastIndex) {
                throw new IllegalArgumentException("its log ends at index " + lastIndex
                        + ", which is inconsistent with its commit index " + committedIndex);
            }
        }

        Member member() {
            return metadata.of(key, address, Promotion.AUTO);
        }
    }

    /**
     * @param ask queries the node at an address
     * @param autoJoin whether to accept join requests
     * @param replaceAfter how long a voter must be disconnected before a new directory of its node may replace it
     */
    PendingJoins(
            Function<String, CompletableFuture<NodeInfo>> ask,
            boolean autoJoin,
            Duration replaceAfter,
            LongSupplier nanoTime) {
        this.ask = ask;
        this.autoJoin = autoJoin;
        this.replaceAfter = replaceAfter;
        this.alarms = new JoinAlarms(nanoTime);
        this.nanoTime = nanoTime;
    }

    /**
     * Handles a join request.
     *
     * @throws IllegalArgumentException if the request is malformed
     */
    JoinReply join(JoinRequest wire, RaftStatus status) {
        Request request = new Request(
                new ReplicaKey(NodeInfoCodec.nodeId(wire.getNodeId()), NodeInfoCodec.uuid(wire.getDirectoryId(), "directory id")),
                address(wire.getAddress()),
                MemberMetadata.of(wire.getUrl(), wire.getMinVersion(), wire.getMaxVersion()),
                wire.getLastIndex(),
                wire.getCommittedIndex(),
                wire.getRefusedBesideMember());
        if (!NodeInfoCodec.uuid(wire.getClusterId(), "cluster id").equals(status.clusterId())) {
            return reply(JoinReply.Answer.REFUSED, "the contacted node belongs to cluster " + status.clusterId());
        }
        if (!status.leads()) {
            return notLeader(status);
        }
        if (!autoJoin) {
            return reply(JoinReply.Answer.REFUSED, "kv.cluster.auto-join is off at the leader: an operator must add nodes");
        }
        return exclusion(request, status)
                .map(why -> reply(JoinReply.Answer.REFUSED, why))
                .orElseGet(() -> ask(request, status));
    }

    private static String address(String address) {
        if (address.isEmpty() || address.length() > MAX_ADDRESS) {
            throw new IllegalArgumentException("its address is " + address.length() + " characters long, but the length must"
                    + " be from 1 to " + MAX_ADDRESS);
        }
        return address;
    }

    private synchronized JoinReply ask(Request request, RaftStatus status) {
        long now = nanoTime.getAsLong();
        forgetSilent(now);
        Optional<Objection> refused = objection(request, status);
        if (refused.isPresent()) {
            return refuse(request, refused.get());
        }
        PendingJoin known = joins.get(request.key());
        if (known == null && joins.size() >= Configuration.MAX_MEMBERS) {
            return reply(JoinReply.Answer.WAITS, joins.size() + " other nodes are waiting to join");
        }
        PendingJoin next = known == null ? new PendingJoin(request, oldAddress(request, status), now, false, ACCEPTED) : known.asked(request, now);
        joins.put(request.key(), next);
        return reply(JoinReply.Answer.ACCEPTED, next.answer());
    }

    private JoinReply refuse(Request request, Objection objection) {
        if (objection.besideMember() || objection.needsOperator()) {
            alarms.twoNodes(request.key(), objection.why());
        } else {
            alarms.waits(request.key(), objection.why());
        }
        return reply(objection.needsOperator() ? JoinReply.Answer.REFUSED : JoinReply.Answer.WAITS, objection.why()).toBuilder()
                .setBesideMember(objection.besideMember())
                .build();
    }

    private static Optional<String> oldAddress(Request request, RaftStatus status) {
        return MembershipController.memberOf(status.configuration(), request.key().nodeId())
                .filter(member -> member.key().equals(request.key()) && !member.address().equals(request.address()))
                .map(Member::address);
    }

    private void forgetSilent(long now) {
        joins.values().removeIf(old -> now - old.askedAtNanos() >= PATIENCE.toNanos());
    }

    private static JoinReply notLeader(RaftStatus status) {
        Optional<Member> leader = MembershipController.memberOf(status.configuration(), status.leader().nodeId());
        return JoinReply.newBuilder()
                .setAnswer(JoinReply.Answer.NOT_LEADER)
                .setDetail(leader.isEmpty()
                        ? status.self().nodeId() + " knows no leader"
                        : leader.get().key().nodeId() + " leads")
                .setLeaderAddress(leader.map(Member::address).orElse(""))
                .build();
    }

    private static JoinReply reply(JoinReply.Answer answer, String detail) {
        return JoinReply.newBuilder().setAnswer(answer).setDetail(detail).build();
    }

    /** Why the node cannot join, however long it waits. */
    private static Optional<String> exclusion(Request request, RaftStatus status) {
        int agreed = AgreedVersion.of(status.configuration());
        int version = request.metadata().maxVersion();
        return version >= agreed
                ? removal(request, status)
                : Optional.of("the node supports protocol versions up to " + version + ", but the cluster has agreed"
                        + " on version " + agreed + ". Upgrade the node, or remove its kv.raft.protocol-version");
    }

    /**
     * Refuses a node that was or may have been removed, because only an operator may add it back. The node's own committed
     * log shows no removal, but a later entry might. The leader can rule that out only if it still has all the later entries.
     */
    private static Optional<String> removal(Request request, RaftStatus status) {
        boolean member = status.configuration().members().stream().anyMatch(one -> one.key().equals(request.key()));
        if (member) {
            return Optional.empty();
        }
        if (status.hasNamed(request.key())) {
            return Optional.of("the node was removed from the cluster: an operator must add it");
        }
        boolean holdsAll = request.lastIndex() == 0 || status.log().firstIndex() <= request.committedIndex() + 1;
        return holdsAll
                ? Optional.empty()
                : Optional.of("the node's log ends at index " + request.lastIndex() + " (committed up to "
                        + request.committedIndex() + "), but the leader's log begins at index " + status.log().firstIndex()
                        + ", so the missing entries may have removed the node from the cluster. An operator must add it");
    }

    /**
     * A new data directory may take over a node ID only if the old directory is lost. If the new node ever asked to join
     * while the existing member was connected, they are two different nodes with the same ID. Otherwise an existing voter
     * gets a grace period that is longer than a restart, because its volume may simply not be mounted yet.
     */
    private Optional<Objection> objection(Request request, RaftStatus status) {
        Optional<Member> member = MembershipController.memberOf(status.configuration(), request.key().nodeId());
        if (member.isEmpty() || member.get().key().matches(request.key())) {
            return Optional.empty();
        }
        ReplicaKey old = member.get().key();
        String both = "Node " + request.key() + " at " + request.address() + " asks to join, and " + old + " at " + member.get().address();
        if (old.matches(status.self())) {
            return Optional.of(new Objection(both + " is the leader: two nodes have the same id. Stop one, or give it another id", true, false));
        }
        Optional<RaftStatus.Peer> peer = MembershipController.peer(status, member.get());
        if (peer.filter(RaftStatus.Peer::connected).isPresent()) {
            return Optional.of(new Objection(
                    both + " is a member and is connected: two nodes have the same id. Stop one, or give it another id", true, false));
        }
        if (request.besideMember()) {
            return Optional.of(new Objection(
                    both + " was connected when the new node first asked: two nodes have the same id. If the member's disk is"
                            + " lost, run `kvctl member remove " + old.nodeId() + "` to let the new node join", false, true));
        }
        return isGone(request, peer, status.configuration().isVoter(old))
                ? Optional.empty()
                : Optional.of(Objection.passing(both + " is a member and is not connected. The new node takes its place " + replaceAfter.toSeconds()
                        + " s after the connection was lost (kv.cluster.replace-after). If the old disk is lost, run `kvctl member replace "
                        + old.nodeId() + " --directory-id " + request.key().directoryId() + "` to do it now"));
    }

    private boolean isGone(Request request, Optional<RaftStatus.Peer> peer, boolean voter) {
        if (voter) {
            return peer.filter(one -> one.stableMillis() >= replaceAfter.toMillis()).isPresent();
        }
        return peer.filter(one -> one.seen().equals(request.key()) || one.stableMillis() >= OBSERVER_GONE.toMillis())
                .isPresent();
    }

    /** Checks that each unverified node responds at the address it gave. */
    void verify() {
        List<PendingJoin> unverified = new ArrayList<>();
        synchronized (this) {
            joins.values().stream().filter(one -> !one.verified()).forEach(unverified::add);
        }
        for (PendingJoin applicant : unverified) {
            Request request = applicant.request();
            CompletableFuture<Optional<NodeInfo>> old = applicant
                    .oldAddress()
                    .map(address -> ask.apply(address).handle((info, _) -> Optional.ofNullable(info)))
                    .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
            CompletableFuture<?> _ = ask.apply(request.address()).whenComplete((info, failure) -> {
                if (failure != null) {
                    told(request, false, "the joining node does not answer at " + request.address() + ": "
                            + MemberCalls.reason(failure));
                } else if (!info.replica().equals(request.key())) {
                    told(request, false, "a different node, " + info.replica() + ", answers at " + request.address());
                } else {
                    CompletableFuture<?> _ = old.thenAccept(other -> move(applicant, info, other));
                }
            });
        }
    }

    /**
     * Accepts a new address only if the replica has left its old address. If different processes respond at the two addresses
     * as the same replica, the data directory was copied.
     */
    private void move(PendingJoin applicant, NodeInfo here, Optional<NodeInfo> there) {
        Request request = applicant.request();
        boolean copied = there.filter(other -> other.replica().equals(request.key()))
                .flatMap(NodeInfo::processId)
                .filter(process -> !here.processId().equals(Optional.of(process)))
                .isPresent();
        if (copied) {
            String why = "Node " + request.key() + " runs at " + applicant.oldAddress().orElse("") + " and at " + request.address()
                    + ": its data directory was copied. Stop the process at the new address and delete the copy";
            alarms.copied(request.key(), why);
            told(request, false, why);
        } else {
            told(request, true, "it is being added");
        }
    }

    private synchronized void told(Request request, boolean verified, String answer) {
        joins.computeIfPresent(
                request.key(),
                (_, known) -> known.request().address().equals(request.address()) ? known.told(verified, answer) : known);
    }

    /**
     * Returns the changes that admit the eligible nodes. Requests from existing members are dropped, so that a stale
     * request cannot undo a later removal.
     */
    synchronized List<MemberChange> wanted(RaftStatus status) {
        forgetSilent(nanoTime.getAsLong());
        joins.values().removeIf(one -> admission(one.request(), status.configuration()).isEmpty()
                || exclusion(one.request(), status).isPresent());
        List<MemberChange> wanted = new ArrayList<>();
        for (PendingJoin applicant : joins.values()) {
            Request request = applicant.request();
            if (applicant.verified() && objection(request, status).isEmpty()) {
                admission(request, status.configuration()).ifPresent(wanted::add);
            }
        }
        return wanted;
    }

    private static Optional<MemberChange> admission(Request request, Configuration configuration) {
        Optional<Member> known = MembershipController.memberOf(configuration, request.key().nodeId());
        if (known.isEmpty()) {
            return Optional.of(new MemberChange.Add(request.member()));
        }
        Member member = known.get();
        if (!member.key().equals(request.key())) {
            return Optional.of(new MemberChange.Replace(member.key(), request.member()));
        }
        return member.address().equals(request.address())
                ? Optional.empty()
                : Optional.of(new MemberChange.Update(member.at(request.address())));
    }

    /** Removes the request that this change fulfilled. */
    synchronized void done(MemberChange change) {
        // A member that an operator added without a directory ID has had no disk to lose.
        if (change instanceof MemberChange.Replace replace && joins.containsKey(replace.by().key())
                && !replace.lost().matches(replace.by().key())) {
            alarms.replaced(replace.lost(), replace.by().key());
        }
        keyOf(change).ifPresent(joins::remove);
    }

    synchronized void refused(MemberChange change, String why) {
        keyOf(change).ifPresent(key -> joins.computeIfPresent(key, (_, known) -> known.told(known.verified(), "postponed: "
                + why)));
    }

    List<Alarm> alarms() {
        return alarms.current();
    }

    synchronized void forget() {
        joins.clear();
    }

    private static Optional<ReplicaKey> keyOf(MemberChange change) {
        return switch (change) {
            case MemberChange.Add add -> Optional.of(add.member().key());
            case MemberChange.Replace replace -> Optional.of(replace.by().key());
            case MemberChange.Update update -> Optional.of(update.member().key());
            case MemberChange.Promote _ -> Optional.empty();
            case MemberChange.Demote _ -> Optional.empty();
            case MemberChange.Remove _ -> Optional.empty();
        };
    }
}
