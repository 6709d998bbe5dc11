package io.canvass.raft.planted;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeoutException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Four safeguards ("locks") keep a stale pre-vote grant from starting an election. This test removes one safeguard at a
 * time from a copy of the core, and checks that the matching tests in {@code FourLocksTest} fail. See
 * {@code docs/design/elections.md}.
 */
@Tag("gate")
class EachLockAloneTest {
    private static final String CORE = "src/main/java/io/canvass/raft/core/";

    /** Unlike fault 11, this still counts the contact, so that lock 3 can see it. */
    private static final SourceChange CONTACT_ENDS_NO_ROUND = change(
            "LeaderRequests",
            "        state.become(\n                new Role.Follower(from, true",
            "        if (ReplicaState.roundOf(state.role()) != null) {\n            return;\n        }\n"
                    + "        state.become(\n                new Role.Follower(from, true");
    private static final SourceChange CONTACTS_NOT_COMPARED =
            change("Elections", "&& state.memory().contacts() == round.contacts()", "");

    @Test
    void withAllLocksInPlaceNoTestFails() throws Exception {
        assertThat(failuresWithout()).isEmpty();
    }

    @Test
    void removingLockOneFailsItsTests() throws Exception {
        assertThat(failuresWithout(CONTACT_ENDS_NO_ROUND))
                .containsExactlyInAnyOrder("lockOneLeaderContactEndsTheRound", "lockOneAlsoHoldsWhenTheLogsMismatch");
    }

    @Test
    void removingTheRoundIdCheckOfLockTwoFailsItsTest() throws Exception {
        assertThat(failuresWithout(fault("12-lock-2-round-id-not-compared")))
                .containsExactly("lockTwoIgnoresAResponseWithAnotherRoundId");
    }

    @Test
    void removingTheRequestCheckOfLockTwoFailsItsTest() throws Exception {
        assertThat(failuresWithout(fault("13-lock-2-correlation-not-compared")))
                .containsExactly("lockTwoIgnoresAResponseToAnotherRequest");
    }

    @Test
    void removingTheTimerCheckOfLockThreeFailsItsTests() throws Exception {
        assertThat(failuresWithout(fault("16-lock-3-timer-not-asked")))
                .contains(
                        "lockThreePreventsPromotionAfterTheTimerExpires",
                        "lockThreeAlsoHoldsForAnUnsupportedVersionResponse");
    }

    @Test
    void removingLockFourFailsItsTest() throws Exception {
        assertThat(failuresWithout(fault("17-lock-4-next-round-at-once")))
                .containsExactly("lockFourAfterALostRoundTheNextStartsOnlyWhenTheFullTimerExpires");
    }

    /** With lock 1 removed, only the check for leader contact keeps the replica from becoming a candidate. */
    @Test
    void contactCheckOfLockThreeWorksWithoutLockOne() throws Exception {
        assertThat(roleAfterContactAndGrant()).isEqualTo("FOLLOWER");
        assertThat(roleAfterContactAndGrant(CONTACT_ENDS_NO_ROUND)).isEqualTo("PROSPECTIVE");
        assertThat(roleAfterContactAndGrant(CONTACT_ENDS_NO_ROUND, CONTACTS_NOT_COMPARED)).isEqualTo("CANDIDATE");
    }

    private static String roleAfterContactAndGrant(SourceChange... changes) throws ReflectiveOperationException {
        return variant(changes).call("io.canvass.raft.core.FourLocksTest", "roleAfterContactAndGrant");
    }

    /** The tests that fail against a core with these changes. */
    private static List<String> failuresWithout(SourceChange... changes) throws TimeoutException {
        List<String> lines =
                variant(changes).ask(UnitTests.class.getName(), List.of("core.FourLocksTest"), Duration.ofMinutes(5));
        return lines.stream().skip(2).map(name -> name.replace("FourLocksTest#", "")).toList();
    }

    private static Variant variant(SourceChange... changes) {
        return changes.length == 0
                ? Variant.unchanged()
                : Variant.of(new Fault("locks", "", "", List.of(changes), List.of(), Set.of()));
    }

    private static SourceChange fault(String name) {
        return Fault.named(name).changes().getFirst();
    }

    private static SourceChange change(String className, String was, String is) {
        return new SourceChange(CORE + className + ".java", List.of(new SourceChange.Replacement(was, is)));
    }
}
