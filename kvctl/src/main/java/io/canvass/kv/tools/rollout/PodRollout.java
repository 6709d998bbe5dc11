package io.canvass.kv.tools.rollout;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.channels.UnresolvedAddressException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.kv.tools.rollout.Preflight.Check;
import io.canvass.kv.tools.rollout.Preflight.Subject;
import io.canvass.kv.tools.rollout.Preflight.Verdict;
import org.springframework.core.NestedExceptionUtils;
import tools.jackson.databind.JsonNode;

/**
 * The preflight of a change to a StatefulSet. It refuses for poor health only if the change would make things worse, so
 * that a correction is not refused because of the mistake that it corrects.
 *
 * <p>Kubernetes replaces pods from the highest ordinal down, and waits while a higher pod is not ready. A member that is
 * down is therefore harmless if no running pod above it is replaced. Otherwise its pod is replaced here first.
 * Single-use and not thread-safe.
 */
final class PodRollout {
    /** A Service picks a pod for each connection, and during a rollout its pods may differ in their scheme. */
    private static final int MAX_ATTEMPTS = 12;
    /**
     * So many refusals, and no other result, mean that no pod is ready. One could come from a pod that has just died.
     * More would be slow, because Linux sends about one such refusal a second.
     */
    private static final int REFUSALS_WHEN_DOWN = 6;

    private final Preflight preflight;
    private final Preflight.Limits limits;
    private final Plan plan;

    /**
     * @param revision identifies the new pod template; a pod reports its own in {@code /v1/version}
     * @param partition the lowest ordinal that Kubernetes replaces
     * @param currentReplicas the number of pods before the change, or 0 if it is unknown
     * @param service the URLs of the Service that routes to the ready pods
     * @param repair empty if no pod may be replaced
     */
    record Plan(String revision, int partition, int currentReplicas, List<URI> service, Optional<PodRepair> repair) {}

    /** @param ordinal -1 if the member is not one of the pods */
    private record Pod(String id, int ordinal, boolean voter, boolean ready, boolean restarts) {}

    /** @param broken the pods that cause all failed checks, if the cluster can spare them */
    private record Result(List<Check> checks, List<String> broken) {}

    PodRollout(Preflight preflight, Preflight.Limits limits, Plan plan) {
        this.preflight = preflight;
        this.limits = limits;
        this.plan = plan;
    }

    /**
     * @param first asked once, before the Service
     * @throws ToolException if pods may be serving, but none returns the members
     */
    List<Check> run(URI first) throws InterruptedException {
        Result result = inspect(first);
        if (result.broken().isEmpty() || plan.repair().isEmpty()) {
            return result.checks();
        }
        List<Check> checks = new ArrayList<>(result.checks());
        try {
            plan.repair().get().replace(result.broken(), () -> {
                checks.clear();
                checks.addAll(inspect(first).checks());
                return checks.stream().noneMatch(Check::failed);
            });
            checks.add(new Check(Verdict.OK, "repair", "replaced first: " + String.join(", ", result.broken()), Subject.PLAN));
        } catch (IOException e) {
            checks.add(new Check(Verdict.FAILED, "repair", String.valueOf(e.getMessage()), Subject.PLAN));
        }
        return checks;
    }

    private Result inspect(URI first) throws InterruptedException {
        Set<String> failures = new LinkedHashSet<>();
        int refusals = 0;
        int attempts = plan.service().isEmpty() ? 0 : MAX_ATTEMPTS;
        for (int attempt = 0; attempt <= attempts; attempt++) {
            URI url = attempt == 0 ? first : plan.service().get((attempt - 1) % plan.service().size());
            try {
                return check(preflight.ofLeader(preflight.cluster(url.toString())));
            } catch (IOException e) {
                failures.add(String.valueOf(e.getMessage()));
                refusals += attempt > 0 && isRefusal(e) ? 1 : 0;
            }
            if (attempt == REFUSALS_WHEN_DOWN && refusals == attempt) {
                return withoutMembers("no pod is ready, so the change cannot interrupt the service");
            }
        }
        if (plan.partition() >= limits.replicas()) {
            return withoutMembers("not checked, but the change restarts no pod: " + String.join("; ", failures));
        }
        throw new ToolException(ExitStatus.UNAVAILABLE, "Nothing was checked: " + String.join("; ", failures)
                + ". Check that the name resolves, and that the token and the CA fit the running nodes.");
    }

    /** A Service without ready pods refuses connections. A name that cannot be resolved says nothing about the pods. */
    private static boolean isRefusal(IOException failure) {
        return failure.getCause() instanceof ConnectException
                && !(NestedExceptionUtils.getMostSpecificCause(failure) instanceof UnresolvedAddressException);
    }

    private Result withoutMembers(String why) {
        boolean keepsAll = plan.currentReplicas() > 0 && limits.replicas() >= plan.currentReplicas();
        Check replicas = keepsAll
                ? new Check(Verdict.OK, "replicas", limits.replicas() + " planned; no pod is deleted", Subject.PLAN)
                : new Check(Verdict.FAILED, "replicas", limits.replicas() + " planned, but the members are unknown, so a"
                        + " member's pod could be deleted. Keep the number of replicas until the cluster works", Subject.PLAN);
        return new Result(List.of(new Check(Verdict.WARNING, "cluster", why, Subject.HEALTH), replicas), List.of());
    }

    private Result check(JsonNode cluster) throws InterruptedException {
        List<Pod> pods = new ArrayList<>();
        for (JsonNode member : cluster.path("members")) {
            pods.add(pod(member, cluster.path("source").path("id").asString("")));
        }
        List<Pod> restarting = pods.stream()
                .filter(Pod::restarts)
                .sorted(Comparator.comparingInt(Pod::ordinal).reversed())
                .toList();
        List<Check> checks = new ArrayList<>();
        for (Check check : preflight.check(cluster)) {
            boolean excused = check.failed() && isHarmless(check, pods, restarting);
            checks.add(excused ? new Check(Verdict.WARNING, check.name(), check.detail(), check.subject()) : check);
        }
        String which = restarting.isEmpty() ? "no running member" : String.join(", ", restarting.stream().map(Pod::id).toList());
        checks.add(new Check(Verdict.OK, "restarts", which, Subject.PLAN));
        return new Result(checks, broken(checks.stream().filter(Check::failed).toList(), pods));
    }

    private List<String> broken(List<Check> failed, List<Pod> pods) {
        List<String> down = pods.stream()
                .filter(pod -> !pod.ready() && pod.ordinal() >= plan.partition() && pod.ordinal() < limits.replicas())
                .map(Pod::id)
                .toList();
        boolean majority = 2 * pods.stream().filter(pod -> pod.voter() && pod.ready()).count() > pods.stream().filter(Pod::voter).count();
        boolean onlyCause = failed.stream().allMatch(check -> check.subject() == Subject.HEALTH && down.contains(check.name()));
        return majority && onlyCause ? failed.stream().map(Check::name).distinct().toList() : List.of();
    }

    private boolean isHarmless(Check check, List<Pod> pods, List<Pod> restarting) {
        return switch (check.subject()) {
            case PLAN -> false;
            // Kubernetes replaces no pod, so the operator can delete all of them at once.
            case ONE_BY_ONE -> plan.partition() >= limits.replicas();
            // A restart does not make it worse, and the change may be the one that corrects the limit.
            case DISK_SPACE -> true;
            case HEALTH -> restarting.stream().allMatch(other -> other.id().equals(check.name())
                    || pods.stream().anyMatch(pod -> pod.id().equals(check.name()) && !pod.ready() && pod.ordinal() > other.ordinal()));
        };
    }

    /** A member that the cluster can reach is running, even if this process cannot reach it. */
    private Pod pod(JsonNode member, String source) throws InterruptedException {
        String id = member.path("id").asString("");
        String url = member.path("url").asString("");
        boolean running = id.equals(source) || member.path("connected").asBoolean(false);
        boolean ready = false;
        String revision = "";
        try {
            ready = preflight.report(url, "/readyz").path("status").asString("").equals("UP");
            running = true;
            revision = preflight.report(url, "/v1/version").path("podRevision").asString("");
        } catch (IOException _) {
            // The checks of the member report why. An unknown revision counts as a different one.
        }
        int ordinal = limits.ordinal(id);
        boolean replaced = ordinal >= plan.partition() && ordinal < limits.replicas() && !revision.equals(plan.revision());
        return new Pod(id, ordinal, member.path("voter").asBoolean(true), ready, running && replaced);
    }
}
