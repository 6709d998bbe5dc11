package io.canvass.kv.node.cluster.membership;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.canvass.kv.node.replication.FakeRaft;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.kv.node.replication.Uuids;
import io.canvass.proto.kv.v1.JoinReply;
import io.canvass.proto.kv.v1.JoinReply.Answer;
import io.canvass.proto.kv.v1.JoinRequest;
import io.canvass.raft.core.Configuration;
import io.canvass.raft.core.Configuration.Member;
import io.canvass.raft.core.ReplicaKey;
import io.canvass.raft.runtime.RaftStatus;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.canvass.kv.node.cluster.membership.FakeMembers.connected;
import static io.canvass.kv.node.cluster.membership.FakeMembers.described;
import static io.canvass.kv.node.replication.Statuses.replica;
import static org.assertj.core.api.Assertions.assertThat;

/** kv-1 joins kv-0 and kv-2. */
class JoinerTest {
    private static final Member ZERO = described(replica(0));
    private static final Member TWO = described(replica(2));
    private static final RaftStatus.Log BLANK = new RaftStatus.Log(1, 0, 0, 0, 0, 0);

    private static final RaftStatus.Log ENTRIES = new RaftStatus.Log(1, 9, 9, 7, 7, 0);
    private static final Configuration OTHERS = Configuration.ofVoters(List.of(ZERO, TWO));

    private final List<String> asked = new ArrayList<>();
    private final List<JoinRequest> requests = new ArrayList<>();
    private final List<CompletableFuture<JoinReply>> replies = new ArrayList<>();
    private final FakeRaft raft = new FakeRaft(blank().get());
    private Joiner joiner;

    @TempDir
    private Path folder;

    @BeforeEach
    void create() {
        joiner = joiner(true, false);
    }

    @Test
    void aDuplicateIdRefusalIsRememberedAfterARestart() {
        joiner.tick();
        assertThat(requests.getLast().getRefusedBesideMember()).isFalse();
        replies.getLast().complete(JoinReply.newBuilder().setAnswer(Answer.WAITS).setBesideMember(true).build());
        Joiner restarted = joiner(true, false);
        restarted.tick();
        assertThat(requests.getLast().getRefusedBesideMember()).isTrue();
    }

    @Test
    void membersAreTriedInTurnUntilOneNamesTheLeader() {
        joiner.tick();
        joiner.tick();
        assertThat(asked).as("one request at a time").containsExactly("kv-0:9080");
        answer(Answer.NOT_LEADER, "kv-0 knows no leader", "");
        joiner.tick();
        answer(Answer.NOT_LEADER, "kv-7 leads", "kv-7:9080");
        joiner.tick();
        answer(Answer.ACCEPTED, "it is being added", "");
        joiner.tick();
        replies.getLast().completeExceptionally(new IllegalStateException("Connection refused"));
        joiner.tick();
        assertThat(asked).containsExactly("kv-0:9080", "kv-2:9080", "kv-7:9080", "kv-7:9080", "kv-0:9080");
        assertThat(joiner.answer()).isEqualTo("kv-7:9080: Connection refused");
        assertThat(requests.getFirst()).isEqualTo(JoinRequest.newBuilder()
                .setClusterId(Uuids.bytes(Statuses.CLUSTER))
                .setNodeId("kv-1")
                .setDirectoryId(Uuids.bytes(replica(1).directoryId()))
                .setAddress("kv-1:9080")
                .setUrl("http://kv-1:8080")
                .setMaxVersion(15)
                .build());
    }

    @Test
    void aMemberSendsNoJoinRequest() {
        raft.status(blank().configuration(Configuration.ofVoters(List.of(ZERO, described(replica(1)))), 7, true));
        joiner.tick();
        assertThat(asked).isEmpty();
    }

    @Test
    void membershipRequiresAMatchingDirectoryId() {
        raft.status(blank().configuration(
                Configuration.ofVoters(List.of(ZERO, new Member(ReplicaKey.ofNode("kv-1"), "kv-1:9080"))), 1, true));
        joiner.tick();
        assertThat(asked).hasSize(1);
    }

    @Test
    void aMovedMemberReportsItsNewAddress() {
        Member old = described(replica(1)).at("kv-1.old:9080");
        raft.status(Statuses.follower()
                .configuration(Configuration.ofVoters(List.of(ZERO, old)), 7, true)
                .peers(connected(ZERO, replica(0), -1)));
        joiner.tick();
        assertThat(asked).containsExactly("kv-0:9080");
    }

    @Test
    void aRemovedNodeWaitsForAnOperator() {
        Configuration with = Configuration.ofVoters(List.of(ZERO, described(replica(1)), TWO));
        raft.status(blank().log(ENTRIES).configurations(OTHERS, with, OTHERS));
        joiner.tick();
        assertThat(asked).isEmpty();
        assertThat(joiner.answer()).contains("shows that it was removed", "an operator must add it");
    }

    @Test
    void aNodeWithAPartialLogAsksAgainWhenTheLeaderGoesSilent() {
        raft.status(blank().log(ENTRIES).leader(replica(0), Joiner.SILENCE.toMillis() - 1));
        joiner.tick();
        assertThat(asked).as("the leader is still responding").isEmpty();
        assertThat(joiner.answer()).isEqualTo("this node is receiving the log");
        raft.status(blank().log(ENTRIES).noLeader(Joiner.SILENCE.toMillis()));
        joiner.tick();
        assertThat(requests).singleElement().satisfies(request -> {
            assertThat(request.getLastIndex()).isEqualTo(9);
            assertThat(request.getCommittedIndex()).isEqualTo(7);
        });
    }

    @Test
    void aRestartedNodeWithAPartialLogAsksAgain() {
        raft.status(blank().log(ENTRIES));
        joiner.tick();
        assertThat(asked).hasSize(1);
    }

    @Test
    void anEarlierDirectoryInTheLogDoesNotCountAsARemoval() {
        Configuration before = Configuration.ofVoters(List.of(ZERO, new Member(ReplicaKey.ofNode("kv-1"), "kv-1:9080"), TWO));
        raft.status(blank().log(ENTRIES).configurations(before, OTHERS));
        joiner.tick();
        assertThat(asked).hasSize(1);
    }

    @Test
    void anInitialVoterSendsNoJoinRequest() {
        raft.status(Statuses.follower()
                .configuration(
                        Configuration.ofVoters(List.of(ZERO, new Member(ReplicaKey.ofNode("kv-1"), "kv-1.old:9080"))), 1, true)
                .peers(connected(ZERO, replica(0), -1)));
        Joiner founder = joiner(true, true);
        founder.tick();
        assertThat(asked).isEmpty();
        assertThat(founder.answer()).isEqualTo("no member has been asked yet");
    }

    @Test
    void withAutoJoinOffNoRequestIsSentAndTheReasonIsReported() {
        Joiner off = joiner(false, false);
        off.tick();
        assertThat(asked).isEmpty();
        assertThat(off.answer()).contains("kv.cluster.auto-join is off here");
    }

    private static Statuses blank() {
        return Statuses.follower()
                .noLeader(-1)
                .log(BLANK)
                .configuration(Configuration.ofVoters(List.of(ZERO, TWO)), 0, true)
                .peers(connected(ZERO, replica(0), -1), connected(TWO, replica(2), -1));
    }

    private Joiner joiner(boolean autoJoin, boolean founder) {
        return new Joiner(
                raft,
                (address, request) -> {
                    asked.add(address);
                    requests.add(request);
                    replies.add(new CompletableFuture<>());
                    return replies.getLast();
                },
                "kv-1:9080",
                FakeMembers.metadata("kv-1"),
                FakeMembers.notes(folder.resolve("MEMBERSHIP")),
                autoJoin,
                founder);
    }

    private void answer(Answer answer, String detail, String leaderAddress) {
        replies.getLast()
                .complete(JoinReply.newBuilder()
                        .setAnswer(answer)
                        .setDetail(detail)
                        .setLeaderAddress(leaderAddress)
                        .build());
    }
}
