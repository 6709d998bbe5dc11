package io.canvass.kv.node.cluster.reports;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

import io.canvass.kv.node.cluster.reports.Tolerance.Fault;
import io.canvass.proto.kv.v1.AlarmsResponse;
import io.canvass.proto.kv.v1.StatusReport;

/** What the members' status reports say about the cluster as a whole. */
public record Overview(Survey survey) {
    /** Empty for a member that is unreachable. */
    public static Optional<StatusReport> report(Survey.Member member) {
        return member.answer().response().hasStatus() ? Optional.of(member.answer().response().getStatus()) : Optional.empty();
    }

    private Stream<StatusReport> reports() {
        return survey.members().stream().flatMap(member -> report(member).stream());
    }

    /** The report of a deposed leader may be a moment old, so the highest epoch decides. */
    private Optional<StatusReport> newestWithLeader() {
        return reports().filter(report -> !report.getLeader().isEmpty()).max(Comparator.comparingLong(StatusReport::getEpoch));
    }

    public Optional<String> leader() {
        return newestWithLeader().map(StatusReport::getLeader);
    }

    public long epoch() {
        return newestWithLeader().map(StatusReport::getEpoch).orElseGet(() -> reports().mapToLong(StatusReport::getEpoch).max().orElse(0));
    }

    private Optional<StatusReport> leadersReport() {
        return leader().flatMap(id -> survey.members().stream()
                .filter(member -> member.id().equals(id))
                .flatMap(member -> report(member).stream())
                .filter(report -> report.getLeader().equals(id))
                .findFirst());
    }

    private List<Survey.Member> allVoters() {
        return survey.members().stream().filter(Survey.Member::voter).toList();
    }

    public int voters() {
        return allVoters().size();
    }

    public int observers() {
        return (int) survey.members().stream().filter(member -> member.standing() == Survey.Standing.OBSERVER).count();
    }

    public int needed() {
        return tolerance().needed();
    }

    /** The voters that the leader hears or, without its report, those that answered and can vote. */
    public int reachable() {
        return leadersReport().map(StatusReport::getReachable).orElseGet(() -> voters() - missing().size());
    }

    private List<String> missing() {
        return allVoters().stream()
                .filter(voter -> !voter.answer().isReachable() || cannotVote(voter).isPresent())
                .map(voter -> voter.id() + (voter.standing() == Survey.Standing.LOST_DISK ? " (returned with an empty disk)" : ""))
                .toList();
    }

    private static Optional<String> cannotVote(Survey.Member voter) {
        if (voter.standing() == Survey.Standing.LOST_DISK) {
            return Optional.of(voter.id() + " has returned with an empty disk, and cannot vote until it is replaced");
        }
        return report(voter)
                .filter(report -> report.getHalted() || report.getRole().equals("REMOVED"))
                .map(report -> voter.id() + (report.getHalted() ? " has halted" : " has left the cluster"));
    }

    public Tolerance tolerance() {
        Map<String, Fault> faults = new HashMap<>();
        allVoters().forEach(voter -> faultOf(voter).ifPresent(fault -> faults.put(voter.id(), fault)));
        Set<Tolerance.Link> broken = new HashSet<>();
        allVoters().forEach(voter -> report(voter).stream()
                .flatMap(report -> report.getLinksList().stream())
                .filter(link -> !link.getState().equals("up"))
                .forEach(link -> broken.add(new Tolerance.Link(voter.id(), link.getTo()))));
        return new Tolerance(allVoters().stream().map(Survey.Member::id).toList(), faults, broken);
    }

    private Optional<Fault> faultOf(Survey.Member voter) {
        AlarmsResponse own = voter.answer().response();
        // Without a leader no voter is ready, although each may be able to elect one.
        String notReady = leader().isPresent() ? own.getNotReady() : "";
        return cannotVote(voter).map(Fault::of)
                .or(() -> Tolerance.reportedFault(voter.id(), own.getAlarmsList(), notReady))
                .or(() -> leadersReport().map(report -> report.getVoterFaultsMap().get(voter.id())).map(Fault::of))
                .or(() -> isInContact(voter)
                        ? Optional.empty()
                        : Optional.of(Fault.of(voter.id() + " cannot be reached")));
    }

    /** The leader's link decides, because the fault may be with the node that asked. */
    public boolean isInContact(Survey.Member member) {
        return leadersReport().stream()
                .flatMap(report -> report.getLinksList().stream())
                .filter(link -> link.getTo().equals(member.id()))
                .map(link -> link.getState().equals("up") || !link.getRelay().isEmpty())
                .findFirst()
                .orElseGet(member.answer()::isReachable);
    }

    /** A phrase that says why the leader rejects writes that need space; empty if it accepts them. */
    public Optional<String> writesRejected() {
        return leader().flatMap(id -> survey.members().stream()
                .filter(member -> member.id().equals(id))
                .flatMap(member -> member.answer().response().getAlarmsList().stream()
                        .filter(alarm -> alarm.getCode().equals("DISK_LOW"))
                        .map(_ -> report(member).filter(report -> report.getDisk().getLow()).isPresent()
                                ? "the disk of the leader, " + id + ", is nearly full"
                                : "too few voters have free disk space"))
                .findFirst());
    }

    /** A phrase that says why there is no leader. It begins with a plain word, never with a node ID. */
    public String noLeader() {
        if (reachable() < needed()) {
            return "only " + reachable() + " of " + voters() + " voters can be reached from " + survey.node() + ", and " + needed()
                    + (needed() == 1 ? " is" : " are") + " needed. Missing: " + String.join(", ", missing());
        }
        // The voter with the longest log is the most likely to win, so its obstacles matter most.
        return allVoters().stream()
                .flatMap(voter -> report(voter).filter(_ -> cannotVote(voter).isEmpty()).stream().map(report -> Map.entry(voter.id(), report)))
                .max(Comparator.comparingLong(voter -> voter.getValue().getLastIndex()))
                .map(voter -> "a majority is running, but has not elected a leader yet. " + voter.getKey() + " reports: "
                        + voter.getValue().getNoLeader())
                .orElse("no voter reports a leader");
    }

    /** The leader's view of scheduled backups. If the leader cannot list the destination, other members may know the last backup. */
    public Optional<StatusReport.Backup> backup() {
        List<StatusReport.Backup> all = reports().filter(StatusReport::hasBackup).map(StatusReport::getBackup).toList();
        return all.stream().max(Comparator.comparingLong(backup -> backup.getLast().getTimeMillis())).map(newest -> {
            StatusReport.Backup.Builder merged = leadersReport().filter(StatusReport::hasBackup).map(StatusReport::getBackup).orElse(newest)
                    .toBuilder()
                    .setRunning(all.stream().anyMatch(StatusReport.Backup::getRunning));
            if (leadersReport().filter(report -> !report.hasBackup()).isPresent()) {
                merged.setFailure("the leader makes no backups, because it has no kv.backup.destination");
            }
            return (newest.hasLast() ? merged.setLast(newest.getLast()) : merged).build();
        });
    }

    /** How many entries the member lacks: as the leader knows it or, without its report, compared with the longest reported log. */
    public OptionalLong lag(Survey.Member member) {
        Optional<StatusReport> leading = leadersReport();
        if (leading.isEmpty()) {
            long longest = reports().mapToLong(StatusReport::getLastIndex).max().orElse(0);
            return report(member).stream().mapToLong(report -> longest - report.getLastIndex()).findFirst();
        }
        return member.id().equals(leading.get().getLeader())
                ? OptionalLong.of(0)
                : leading.get().getLinksList().stream()
                        .filter(link -> link.getTo().equals(member.id()) && link.hasLag())
                        .mapToLong(StatusReport.Link::getLag)
                        .findFirst();
    }
}
