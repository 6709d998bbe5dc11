package io.canvass.raft.transport;

import io.canvass.raft.core.Lane;
import io.canvass.raft.core.Message;
import org.junit.jupiter.api.Test;

import static io.canvass.raft.transport.TestNode.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A replica restarts while a peer is still answering a request from its previous process. */
class PreviousProcessResponseTest {
    private static Message.ReadIndexRequest read(TestNode of) {
        return new Message.ReadIndexRequest(TestNode.CLUSTER, of.key, 7, 1);
    }

    private static Message.ReadIndexResponse confirmed(TestNode leader, long index) {
        return new Message.ReadIndexResponse(7, leader.key, 1, true, index);
    }

    @Test
    void readConfirmationForThePreviousProcessDoesNotReachTheNewOne() {
        try (TestNode leader = TestNode.start("n2")) {
            try (TestNode before = TestNode.start("n1")) {
                before.dial(leader.member());
                before.awaitConnectedTo(leader);
                before.transport.send(leader.key, Lane.CONTROL, 1, read(leader));
                await().until(() -> leader.received.size() == 1);
            }
            try (TestNode next = TestNode.start("n1")) {
                next.dial(leader.member());
                next.awaitConnectedTo(leader);
                next.transport.send(leader.key, Lane.CONTROL, 1, read(leader));
                await().until(() -> leader.received.size() == 2);

                answer(leader, 0, 10);
                answer(leader, 1, 20);

                await().until(() -> !next.received.isEmpty());
                assertThat(next.received).extracting(Transport.Inbound::message).containsExactly(confirmed(leader, 20));
                assertThat(leader.drops(DropReason.NOT_CONNECTED)).isEqualTo(1);
            }
        }
    }

    /** An older version sends each response on the requesting node's newest stream, with the number of the original request. */
    @Test
    void olderPeersResponseToThePreviousProcessDoesNotReachTheNewOne() {
        try (FakePeer leader = FakePeer.sound("n2")) {
            FakePeer.Stream first = ask(leader, 1);
            try (TestNode next = TestNode.start("n1")) {
                next.dial(leader.member());
                await().until(() -> next.isConnectedTo("n2"));
                next.transport.send(TestNode.key("n2"), Lane.CONTROL, 1, Messages.voteRequest(TestNode.key("n2")));
                FakePeer.Stream second = leader.stream(io.canvass.proto.raft.v1.Lane.CONTROL, 2).read(1);
                await().until(() -> second.received.size() == 1);

                second.respond(first.received.getFirst().getCorrelation(), Messages.voteResponse(next.key));

                await().until(() -> next.refusals(RefusalReason.UNEXPECTED_RESPONSE) == 1);
                assertThat(next.received).isEmpty();
            }
        }
    }

    private static FakePeer.Stream ask(FakePeer leader, long correlation) {
        try (TestNode before = TestNode.start("n1")) {
            before.dial(leader.member());
            await().until(() -> before.isConnectedTo("n2"));
            before.transport.send(TestNode.key("n2"), Lane.CONTROL, correlation, Messages.voteRequest(TestNode.key("n2")));
            FakePeer.Stream stream = leader.stream(io.canvass.proto.raft.v1.Lane.CONTROL, 1).read(1);
            await().until(() -> stream.received.size() == 1);
            return stream;
        }
    }

    private static void answer(TestNode leader, int request, long index) {
        Transport.Inbound inbound = leader.received.get(request);
        leader.transport.send(inbound.from(), inbound.lane(), inbound.correlation(), confirmed(leader, index));
    }
}
