package io.canvass.raft.transport;

import java.util.List;
import java.util.UUID;

import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import io.canvass.raft.core.ReplicaKey;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.canvass.raft.transport.TestNode.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A node whose disk was replaced, while its old process still runs on the old disk. */
@Tag("full")
class ZombieTest {
    private static final ReplicaKey OLD = new ReplicaKey("n2", new UUID(66, 66));

    private final TestNode follower = TestNode.start("n1");
    private final TestNode leader = TestNode.start("n2");
    private final TestNode zombie = TestNode.start(PatientTransports.config(TestNode.CLUSTER, OLD, TestNode.HOST, 0));

    @AfterEach
    void close() {
        zombie.close();
        leader.close();
        follower.close();
    }

    @Test
    void oldProcessNeitherClosesItsSuccessorsStreamsNorReceivesItsResponses() {
        leader.dial(follower.member());
        leader.awaitConnectedTo(follower);
        leader.transport.send(follower.key, Lane.CONTROL, 1, Messages.heartbeat(follower.key));
        zombie.dial(follower.member());
        zombie.awaitConnectedTo(follower);
        zombie.transport.send(follower.key, Lane.CONTROL, 1, Messages.voteRequest(follower.key));
        await().until(() -> follower.received.size() == 2);
        leader.transport.send(follower.key, Lane.CONTROL, 2, Messages.heartbeat(follower.key));
        await().until(() -> follower.received.size() == 3);

        follower.received.forEach(this::answer);

        await().until(() -> leader.received.size() == 2 && zombie.received.size() == 1);
        assertThat(correlations(leader)).containsExactly(1L, 2L);
        assertThat(zombie.received.getFirst().message()).isInstanceOf(Message.VoteResponse.class);
        assertThat(leader.lost).isEmpty();
        assertThat(zombie.lost).isEmpty();
    }

    private void answer(Transport.Inbound request) {
        Message response = request.message() instanceof Message.VoteRequest
                ? Messages.voteResponse(ReplicaKey.NONE)
                : Messages.appendResponse(new Message.AppendResult.Matched(41));
        follower.transport.send(request.from(), request.lane(), request.correlation(), response);
    }

    private static List<Long> correlations(TestNode node) {
        return node.received.stream().map(Transport.Inbound::correlation).toList();
    }
}
