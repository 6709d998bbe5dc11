package io.canvass.kv.node.cluster.control;

import java.util.List;
import java.util.Map;

import io.canvass.kv.node.cluster.reports.Tolerance;
import io.canvass.kv.node.cluster.reports.Tolerance.Fault;
import io.canvass.kv.node.replication.Alarms;
import io.canvass.kv.node.replication.Statuses;
import io.canvass.proto.kv.v1.Alarm;
import io.canvass.raft.runtime.RaftStatus;
import org.junit.jupiter.api.Test;

import static io.canvass.kv.node.cluster.control.Situations.HEALTH;
import static io.canvass.kv.node.cluster.control.Situations.lost;
import static io.canvass.kv.node.cluster.control.Situations.peer;
import static org.assertj.core.api.Assertions.assertThat;

/** A node may stop only if a majority of the voters stays connected and up to date. */
class VoterHealthTest {
    @Test
    void oneOfThreeHealthyVotersMayStop() {
        VoterHealth.Judgement judgement = ifStopped(Situations.leader(), "kv-2", Map.of());
        assertThat(judgement.safe()).isTrue();
        assertThat(judgement.reason())
                .isEqualTo("Stopping kv-2 leaves 2 of 3 voters up to date (kv-0, kv-1), and 2 are needed");
    }

    @Test
    void aVoterWithAnExpiredCertificateCountsAsUnableToReturn() {
        assertThat(Tolerance.reportedFault("kv-2", List.of(Alarms.of("CERTIFICATE_EXPIRING", "soon")), "")).isEmpty();
        List<Alarm> expired = List.of(Alarms.of("CERTIFICATE_EXPIRED", "cannot return"));
        Map<String, Fault> faults = Map.of("kv-2", Tolerance.reportedFault("kv-2", expired, "").orElseThrow());
        assertThat(ifStopped(Situations.leader(), "kv-0", faults).safe()).isFalse();
        VoterHealth.Judgement itself = ifStopped(Situations.leader(), "kv-2", faults);
        assertThat(itself.safe()).isTrue();
        assertThat(itself.reason()).endsWith("; kv-2 has the alarm CERTIFICATE_EXPIRED (cannot return)");

        Map<String, Fault> reworded = Map.of("kv-2", new Fault(Fault.Kind.CERTIFICATE_EXPIRED, "in other words"));
        assertThat(ifStopped(Situations.leader(), "kv-2", reworded).reason()).endsWith("; in other words");
        List<Alarm> other = List.of(Alarms.of("DISK_LOW", "a"));
        faults = Map.of("kv-2", Tolerance.reportedFault("kv-2", other, "").orElseThrow());
        assertThat(ifStopped(Situations.leader(), "kv-2", faults).reason()).endsWith("are needed");
    }

    @Test
    void theLeaderMayStopIfTheOthersAreAMajority() {
        assertThat(ifStopped(Situations.leader(), "kv-1", Map.of()).safe()).isTrue();
    }

    @Test
    void aVoterThatIsFarBehindDoesNotCount() {
        RaftStatus status = Situations.leader(peer(0, 3920), peer(2, 5120), peer(4, 5120));
        VoterHealth.Judgement judgement = ifStopped(status, "kv-2", Map.of());
        assertThat(judgement.safe()).isFalse();
        assertThat(judgement.reason()).isEqualTo("kv-0 is 1200 entries behind, and the limit is 1000; stopping kv-2 leaves 1 of 3"
                + " voters up to date (kv-1), and 2 are needed");
        assertThat(ifStopped(status, "kv-0", Map.of()).safe()).isTrue();
        assertThat(ifStopped(Situations.leader(peer(0, 4120), peer(2, 5120)), "kv-2", Map.of()).safe())
                .as("1000 behind")
                .isTrue();
    }

    @Test
    void anUnreachableVoterDoesNotCount() {
        VoterHealth.Judgement judgement = ifStopped(Situations.leader(lost(0), peer(2, 5120)), "kv-2", Map.of());
        assertThat(judgement.safe()).isFalse();
        assertThat(judgement.reason()).startsWith("kv-0 is not connected (Connection refused); stopping kv-2 leaves 1 of 3");
        assertThat(ifStopped(Situations.leader(peer(0, 5120, 200, Statuses.replica(0)), peer(2, 5120)), "kv-2", Map.of()).reason())
                .startsWith("kv-0 was last heard from 200 ms ago");
        assertThat(ifStopped(Situations.leader(peer(0, 5120, 199, Statuses.replica(0)), peer(2, 5120)), "kv-2", Map.of()).safe())
                .isTrue();
        assertThat(ifStopped(Situations.leader(peer(2, 5120)), "kv-2", Map.of()).reason())
                .startsWith("kv-0 has not been heard from yet");
    }

    @Test
    void anUnreachableVoterMayStopIfTheOthersAreAMajority() {
        assertThat(ifStopped(Situations.leader(lost(0), peer(2, 5120)), "kv-0", Map.of()).safe()).isTrue();
    }

    @Test
    void theOnlyVoterMayNotStop() {
        VoterHealth.Judgement judgement = ifStopped(Situations.alone(), "kv-1", Map.of());
        assertThat(judgement.safe()).isFalse();
        assertThat(judgement.reason()).isEqualTo("Stopping kv-1 leaves 0 of 1 voters up to date, and 1 is needed");
    }

    @Test
    void anObserverMayStopIfAMajorityOfVotersIsHealthy() {
        assertThat(ifStopped(Situations.leader(), "kv-4", Map.of()).reason())
                .isEqualTo("Without kv-4, which does not vote, there are 3 of 3 voters up to date (kv-0, kv-1, kv-2), and 2 are"
                        + " needed");
        assertThat(ifStopped(Situations.leader(lost(0), lost(2)), "kv-4", Map.of()).safe()).isFalse();
    }

    @Test
    void aQuorumRefusalNamesTheUnreachableVoters() {
        assertThat(HEALTH.missing(Situations.leader(peer(0, 5120), lost(2)), List.of("kv-1", "kv-2")))
                .isEqualTo("After the change the voters would be kv-1, kv-2, of which 2 must answer; but kv-2 is not connected (Connection"
                        + " refused)");
        assertThat(HEALTH.missing(Situations.alone(), List.of())).startsWith("This member is the last voter");
    }

    private static VoterHealth.Judgement ifStopped(RaftStatus status, String id, Map<String, Fault> faults) {
        return VoterHealth.ifStopped(HEALTH.tolerance(status, faults), id);
    }
}
