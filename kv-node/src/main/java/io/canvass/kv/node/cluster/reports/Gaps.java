package io.canvass.kv.node.cluster.reports;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

import io.canvass.kv.node.cluster.reports.Journals.Lapse;
import io.canvass.kv.node.cluster.reports.Journals.Sighting;
import io.canvass.kv.node.cluster.reports.Journals.Term;
import io.canvass.proto.kv.v1.ElectionsReport;

import static io.canvass.kv.node.cluster.reports.Journals.SLACK_MILLIS;

/** Finds the times without a leader. Each ends with a new epoch or with the leader's return, or lasts until now. */
final class Gaps {
    /** A member that learns of a leader this much later than the first was cut off, so its times do not count. */
    private static final long LATE_MILLIS = 2000;

    private final Journals journals;
    private final List<Gap> gaps = new ArrayList<>();

    /** @param witness the record whose cause and times are shown */
    record Gap(String id, Sighting witness, boolean unconfirmed, Rounds rounds) {
        boolean covers(boolean preVote, long epoch, long atMillis) {
            ElectionsReport.Election seen = witness.election();
            // A pre-vote is held in the epoch before the one that it is for.
            boolean early = seen.getEpoch() == seen.getFormerEpoch() || epoch + (preVote ? 1 : 0) <= seen.getEpoch();
            return atMillis >= witness.startedMillis() - SLACK_MILLIS
                    && atMillis - (early ? SLACK_MILLIS : 0) <= witness.endedMillis().orElse(atMillis);
        }
    }

    Gaps(Journals journals) {
        this.journals = journals;
        findNewEpochs();
        List<Sighting> open = journals.sightings().stream().filter(sighting -> !sighting.isOver()).toList();
        if (!journals.hasLeader() && !open.isEmpty()) {
            Sighting witness = witness(open);
            add("after-epoch-" + witness.election().getFormerEpoch(), witness, isUnconfirmed(witness, open));
        }
        journals.lapses().stream().filter(Lapse::led).forEach(lapse -> addReturn(sightingOf(lapse), false));
        for (Sighting sighting : journals.sightings()) {
            if (isUnexplainedReturn(sighting)) {
                addReturn(sighting, true);
            }
        }
    }

    List<Gap> all() {
        return gaps;
    }

    Optional<Gap> covering(boolean preVote, long epoch, long atMillis) {
        return gaps.stream().filter(gap -> gap.covers(preVote, epoch, atMillis)).findFirst();
    }

    /** Numbers the times between the gaps. */
    long countBefore(long millis) {
        return gaps.stream().filter(gap -> gap.witness().startedMillis() <= millis).count();
    }

    /** The leader that served during this round, if a member's records or a voter's refusal prove that. */
    Optional<Term> termDuring(Sighting by, ElectionsReport.Round round) {
        ElectionsReport.Election seen = by.election();
        String leader = seen.getFormerEpoch() == round.getEpoch() && !seen.getFormerLeader().isEmpty()
                ? seen.getFormerLeader()
                : seen.getEpoch() == round.getEpoch() ? seen.getLeader() : "";
        // The leader itself also refuses when it has just come back from a pause.
        boolean refused = round.getRefusedByMap().entrySet().stream()
                .anyMatch(refusal -> refusal.getValue().equals("LEADER_ALIVE") && !refusal.getKey().equals(leader));
        return journals.termAt(by.endOf(round), by.node())
                .or(() -> refused ? Optional.of(new Term(leader, round.getEpoch())) : Optional.empty());
    }

    private void add(String id, Sighting witness, boolean unconfirmed) {
        gaps.add(new Gap(id, witness, unconfirmed, new Rounds()));
    }

    // ---- the leader has returned

    /** The ID uses the member's own clock, because the correction of a clock can differ between two surveys. */
    private void addReturn(Sighting witness, boolean unconfirmed) {
        ElectionsReport.Election seen = witness.election();
        add("within-epoch-" + seen.getEpoch() + "-" + seen.getBegunMillis(), witness, unconfirmed);
    }

    private static Sighting sightingOf(Lapse lapse) {
        ElectionsReport.Election election = ElectionsReport.Election.newBuilder()
                .setBegunMillis(lapse.startedMillis() - lapse.offsetMillis())
                .setLeaderlessBeforeMillis(0)
                .setTookMillis(lapse.endedMillis() - lapse.startedMillis())
                .setCause("LEADER_SILENT")
                .setReason(lapse.node() + ", leader of epoch " + lapse.epoch()
                        + ", had no contact with a majority, and the others did not elect another leader")
                .setFormerLeader(lapse.node())
                .setFormerEpoch(lapse.epoch())
                .setLeader(lapse.node())
                .setEpoch(lapse.epoch())
                .build();
        return new Sighting(lapse.node(), election, lapse.offsetMillis(), lapse.startedMillis());
    }

    /** Whether a member lost its leader and heard it again, and nothing shows that the leader served meanwhile. */
    private boolean isUnexplainedReturn(Sighting sighting) {
        ElectionsReport.Election seen = sighting.election();
        long unexplained = seen.getRoundsList().stream()
                .filter(round -> covering(round.getPreVote(), round.getEpoch(), sighting.endOf(round)).isEmpty())
                .filter(round -> termDuring(sighting, round).isEmpty())
                .count();
        return sighting.isOver() && sighting.hadLeader() && seen.getEpoch() == seen.getFormerEpoch()
                && 2 * unexplained > seen.getRoundsCount();
    }

    // ---- a leader was elected

    private void findNewEpochs() {
        Map<Long, List<Sighting>> byEpoch = new TreeMap<>();
        for (Sighting sighting : journals.sightings()) {
            if (sighting.isOver() && sighting.election().getEpoch() > sighting.election().getFormerEpoch()) {
                byEpoch.computeIfAbsent(sighting.election().getEpoch(), _ -> new ArrayList<>()).add(sighting);
            }
        }
        byEpoch.forEach((epoch, all) -> {
            long first = all.stream().mapToLong(this::endOf).min().orElseThrow();
            List<Sighting> punctual = all.stream().filter(sighting -> endOf(sighting) <= first + LATE_MILLIS).toList();
            if (punctual.stream().anyMatch(this::tookPart)) {
                addElection(epoch, punctual);
            }
        });
    }

    /** If only restarted members saw the end, one that was cut off may still know the beginning. */
    private void addElection(long epoch, List<Sighting> punctual) {
        Sighting witness = witness(punctual);
        long previousEpoch = gaps.isEmpty() ? 0 : gaps.getLast().witness().election().getEpoch();
        List<Sighting> late = journals.sightings().stream()
                .filter(one -> one.hadLeader() && one.election().getFormerEpoch() >= previousEpoch)
                .filter(one -> one.election().getFormerEpoch() < epoch)
                .filter(one -> one.startedMillis() < witness.startedMillis() && endOf(one) > endOf(witness))
                .toList();
        if (witness.hadLeader() || late.isEmpty()) {
            add("epoch-" + epoch, witness, isUnconfirmed(witness, punctual));
            return;
        }
        Sighting early = witness(late);
        ElectionsReport.Election joined = early.election().toBuilder()
                .setTookMillis(endOf(witness) - early.offsetMillis() - early.election().getBegunMillis())
                .setLeader(witness.election().getLeader())
                .setEpoch(epoch)
                .build();
        add("epoch-" + epoch, new Sighting(early.node(), joined, early.offsetMillis(), early.startedMillis()),
                !early.isOfFormerLeader() || joined.getFormerEpoch() + 1 < epoch);
    }

    /** A minority can be without a leader for long while the others have one, unless that leader is part of it. */
    private boolean isUnconfirmed(Sighting witness, List<Sighting> agreeing) {
        boolean ofBothLeaders = agreeing.stream().anyMatch(Sighting::isOfFormerLeader)
                && agreeing.stream().anyMatch(Gaps::isWinner);
        return witness.hadLeader() && endOf(witness) - witness.startedMillis() > LATE_MILLIS && !ofBothLeaders
                && agreeing.stream().filter(Sighting::hadLeader).count() < journals.majority();
    }

    /** A node that starts and finds a leader has seen no election. */
    private boolean tookPart(Sighting sighting) {
        ElectionsReport.Election election = sighting.election();
        return sighting.hadLeader() || isWinner(sighting) || journals.replies().stream().anyMatch(reply ->
                reply.voter().equals(sighting.node()) && !reply.answer().getPreVote()
                        && reply.answer().getEpoch() == election.getEpoch());
    }

    private static boolean isWinner(Sighting sighting) {
        return sighting.node().equals(sighting.election().getLeader());
    }

    /** The former leader knows best when it lost its majority. A minority may have heard it for longer. */
    private static Sighting witness(List<Sighting> sightings) {
        Sighting other = winnerOrLastToNotice(sightings);
        return sightings.stream()
                .filter(sighting -> sighting.isOfFormerLeader()
                        && sighting.election().getFormerEpoch() >= other.election().getFormerEpoch()
                        && sighting.startedMillis() < other.startedMillis() - SLACK_MILLIS)
                .findFirst()
                .orElse(other);
    }

    /** The winner knows the cause best, unless another member had the former leader for much longer. */
    private static Sighting winnerOrLastToNotice(List<Sighting> sightings) {
        List<Sighting> hadLeader = sightings.stream().filter(Sighting::hadLeader).toList();
        if (hadLeader.isEmpty()) {
            return sightings.stream().min(Comparator.comparingLong(Sighting::startedMillis)).orElseThrow();
        }
        Sighting last = hadLeader.stream().max(Comparator.comparingLong(Sighting::startedMillis)).orElseThrow();
        return hadLeader.stream()
                .filter(sighting -> isWinner(sighting)
                && sighting.startedMillis() >= last.startedMillis() - LATE_MILLIS)
                .findFirst()
                .orElse(last);
    }

    long endOf(Sighting sighting) {
        return sighting.endedMillis().orElse(Math.max(journals.nowMillis(), sighting.startedMillis()));
    }
}
