package io.canvass.raft.runtime;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

import io.canvass.raft.core.Bytes;
import io.canvass.raft.core.LogBase;
import io.canvass.raft.core.MemberChange;
import io.canvass.raft.core.ReplicaKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class AbandonedRequestsTest {
    @TempDir
    private Path directory;

    @Test
    void cancelledRequestsFreeTheirSlots() {
        try (LocalGroup group = new LocalGroup(directory, 1)) {
            RaftNode<Integer> node = group.start("n1");
            await().atMost(LocalGroup.PATIENCE).until(() -> node.leadership().here());
            MemberChange change = new MemberChange.Remove(ReplicaKey.ofNode("stranger"));

            for (int i = 0; i < 500; i++) {
                node.propose(Bytes.ofUtf8("abandoned")).cancel(false);
                node.checkChange(change, false).cancel(false);
            }

            await().atMost(LocalGroup.PATIENCE).until(() -> node.queues().proposals() == 0);
            assertThat(node.readIndex().thenCompose(_ -> node.checkChange(change, false))).succeedsWithin(LocalGroup.PATIENCE);
        }
    }

    @Test
    void aRequestOfAnyThreadIsRefusedOnceTheLoopHasEnded() {
        Inbox inbox = new Inbox();
        inbox.refuseAll("The replica stops");
        CompletableFuture<LogBase> base = new CompletableFuture<>();

        inbox.offer(new Event.BaseAsked(1, base));

        assertThat(base).isCompletedExceptionally();
    }
}
