package io.canvass.kv.node.replication;

import io.canvass.kv.node.replication.startup.Replica;
import io.canvass.kv.store.KvStore;
import io.canvass.proto.kv.v1.Result;
import io.canvass.raft.runtime.Applied;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

class UnknownResultTest {
    @Test
    void anEntryThatTriggeredABugEndsWithAnUnknownOutcomeAndIsNotRetried() {
        Throwable failure = catchThrowable(() -> Replica.requireResult(new Applied<>(7, 1, KvStore.OUTCOME_UNKNOWN)));
        assertThat(failure).hasMessageContaining("log index 7");
        assertThat(Failures.actionFor(Failures.responseTo(failure)))
                .isEqualTo(Failures.Action.fail(ReplicationException.Reason.OUTCOME_UNKNOWN));
    }

    @Test
    void otherResultsPass() {
        Applied<Result> applied = new Applied<>(7, 1, Result.getDefaultInstance());
        assertThat(Replica.requireResult(applied)).isSameAs(applied);
    }
}
