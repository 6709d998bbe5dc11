package io.canvass.raft.core;

import org.junit.jupiter.api.Test;

import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.voters;
import static io.canvass.raft.core.Effects.sentTo;
import static io.canvass.raft.core.Messages.unsupported;
import static org.assertj.core.api.Assertions.assertThat;

/** Responses that arrive after a restart, for requests sent before it. */
class ResponsesAfterRestartTest {
    private static Message.ReadIndexRequest askedBy(CoreFixture life) {
        return sentTo(N2, Message.ReadIndexRequest.class, life.read(11L)).getFirst();
    }

    /** The response's read index may be outdated. */
    @Test
    void responseFromBeforeARestartConfirmsNoRead() {
        Message.ReadIndexRequest before = askedBy(RoleFixtures.followerThatHeard(voters(3).boot(1)));
        CoreFixture restarted = RoleFixtures.followerThatHeard(voters(3).boot(2));
        Message.ReadIndexRequest now = askedBy(restarted);

        assertThat(restarted.response(N2, new Message.ReadIndexResponse(5, N2, before.readId(), true, 3))).isEmpty();
        assertThat(restarted.response(N2, new Message.ReadIndexResponse(5, N2, now.readId(), true, 4)))
                .containsExactly(new Effect.Complete(11, new Effect.Result.ReadAt(4)));
    }

    /** This response has no round ID, so only the correlation ID identifies it. */
    @Test
    void unsupportedVersionResponseFromBeforeARestartDoesNotPromote() {
        long before = RoleFixtures.prospective(voters(3).boot(1)).asked(N2);
        CoreFixture restarted = RoleFixtures.prospective(voters(3).boot(2));

        restarted.response(N2, before, unsupported(5));

        assertThat(restarted.role().name()).isEqualTo(RoleName.PROSPECTIVE);
        restarted.response(N2, restarted.asked(N2), unsupported(5));
        assertThat(restarted.role().name()).isEqualTo(RoleName.CANDIDATE);
    }
}
