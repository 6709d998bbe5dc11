package io.canvass.raft.core;

import static io.canvass.raft.core.CoreFixture.FULL;
import static io.canvass.raft.core.CoreFixture.N2;
import static io.canvass.raft.core.CoreFixture.N3;
import static io.canvass.raft.core.CoreFixture.NONE;
import static io.canvass.raft.core.CoreFixture.T;
import static io.canvass.raft.core.CoreFixture.at;
import static io.canvass.raft.core.Messages.heartbeat;
import static io.canvass.raft.core.Messages.preVoteGranted;
import static io.canvass.raft.core.Messages.preVoteRefused;
import static io.canvass.raft.core.Messages.vote;
import static io.canvass.raft.core.Messages.voteGranted;

/**
 * Drives one of three voters into each role with real inputs. The replica ends in epoch 5, at least one election
 * timeout after its start, with all writes durable and its timer still running.
 */
final class RoleFixtures {
    /** When the first timer expires. */
    static final long FIRST_TIMEOUT = FULL;

    private RoleFixtures() {}

    static CoreFixture unattached(CoreFixture.Builder builder) {
        return builder.start().at(T);
    }

    /** Knows from its stored state that n2 is the leader. */
    static CoreFixture unattachedWithHint(CoreFixture.Builder builder) {
        return builder.stored(5, NONE, N2).start().at(T);
    }

    static CoreFixture votedForN2(CoreFixture.Builder builder) {
        CoreFixture fixture = builder.epoch(4).start().at(T);
        fixture.request(N2, vote(5, at(100, 4)));
        fixture.persisted();
        return fixture;
    }

    static CoreFixture prospective(CoreFixture.Builder builder) {
        CoreFixture fixture = builder.start();
        fixture.timeReached(FIRST_TIMEOUT);
        return fixture;
    }

    /** A prospective replica that remembers n2 as the leader from before its start. */
    static CoreFixture prospectiveWithHint(CoreFixture.Builder builder) {
        return prospective(builder.stored(5, NONE, N2));
    }

    static CoreFixture candidate(CoreFixture.Builder builder) {
        CoreFixture fixture = prospective(builder.epoch(4));
        fixture.response(N2, fixture.asked(N2), preVoteGranted(4, NONE, fixture.round().id()));
        fixture.persisted();
        return fixture;
    }

    static CoreFixture leader(CoreFixture.Builder builder) {
        CoreFixture fixture = candidate(builder);
        fixture.response(N2, fixture.asked(N2), voteGranted(5, fixture.round().id()));
        fixture.persisted();
        return fixture;
    }

    /** A follower that last heard from its leader, n2, one election timeout after starting. */
    static CoreFixture followerThatHeard(CoreFixture.Builder builder) {
        CoreFixture fixture = builder.start().at(T);
        fixture.request(N2, heartbeat(5));
        fixture.persisted();
        return fixture;
    }

    /** A follower that learned of its leader, n2, from another peer and has not heard from n2 itself. */
    static CoreFixture followerThatDidNotHear(CoreFixture.Builder builder) {
        CoreFixture fixture = prospective(builder);
        fixture.response(N2, fixture.asked(N2), preVoteRefused(5, N2, fixture.round().id()));
        fixture.persisted();
        return fixture;
    }

    static CoreFixture resigned(CoreFixture.Builder builder) {
        CoreFixture fixture = leader(builder);
        fixture.resign();
        return fixture;
    }

    /** The leader of five voters, in epoch 5, elected by n2 and n3. Its peers n2 to n5 have session IDs 1 to 4. */
    static CoreFixture leaderOfFive() {
        CoreFixture fixture = prospective(CoreFixture.voters(5).epoch(4));
        fixture.response(N2, fixture.asked(N2), preVoteGranted(4, NONE, fixture.round().id()));
        fixture.response(N3, fixture.asked(N3), preVoteGranted(4, NONE, fixture.round().id()));
        fixture.persisted();
        fixture.response(N2, fixture.asked(N2), voteGranted(5, fixture.round().id()));
        fixture.response(N3, fixture.asked(N3), voteGranted(5, fixture.round().id()));
        fixture.persisted();
        return fixture;
    }
}
