package io.canvass.kv.tools.rollout;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.canvass.kv.tools.rollout.KubernetesApi.Kind;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Gives broken pods the new pod template before Helm applies it. Kubernetes would begin with the last pod, even if the
 * majority depends on it.
 *
 * <p>On success, the StatefulSet stays at {@code OnDelete} until Helm applies the change. On failure, it is restored.
 * Single-use and not thread-safe.
 */
final class PodRepair {
    private static final Duration PAUSE = Duration.ofMillis(500);
    /** A node may fail once for a passing reason. */
    private static final int MAX_RESTARTS = 2;
    private static final String REVISION = "/metadata/annotations/canvass.io~1revision";

    private final Path folder;
    private final String statefulSet;
    private long deadlineNanos;

    interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    /**
     * @param folder as for {@link KubernetesApi}, and with the new {@code template}, the name of this {@code job} and
     *     the {@code seconds} that the checks may take
     */
    PodRepair(Path folder, String statefulSet) {
        this.folder = folder;
        this.statefulSet = statefulSet;
    }

    /**
     * @param healthy whether the rollout may begin
     * @throws IOException if the pods were not repaired; the message is part of a sentence
     */
    void replace(List<String> pods, Condition healthy) throws IOException, InterruptedException {
        JsonNode template = JsonMapper.shared().readTree(Files.readString(folder.resolve("template")));
        try (KubernetesApi api = new KubernetesApi(folder)) {
            Map<String, JsonNode> oldUids = new HashMap<>();
            for (String name : pods) {
                JsonNode pod = api.get(Kind.POD, name);
                if (pod.at(REVISION).equals(template.at(REVISION))) {
                    throw new IOException(name + " already has this revision, so the change does not repair it");
                }
                oldUids.put(name, pod.at("/metadata/uid"));
            }
            extendDeadline(api);
            JsonNode before = api.get(Kind.STATEFUL_SET, statefulSet);
            boolean repaired = false;
            try {
                long generation = change(api, before, template, Map.of("type", "OnDelete"));
                await("Kubernetes did not take up the change",
                        () -> api.get(Kind.STATEFUL_SET, statefulSet).at("/status/observedGeneration").asLong(0) >= generation);
                for (String name : pods) {
                    api.delete(Kind.POD, name);
                }
                for (String name : pods) {
                    await(name + " did not become ready with the new revision", () -> {
                        JsonNode pod = api.get(Kind.POD, name);
                        return !pod.at("/metadata/uid").equals(oldUids.get(name)) && isReady(name, pod);
                    });
                }
                await("the cluster did not become healthy", healthy);
                repaired = true;
            } finally {
                if (!repaired) {
                    change(api, before, before.at("/spec/template"), before.at("/spec/updateStrategy"));
                }
            }
        }
    }

    /** The wait gets twice the time of the checks. The Job must outlast it, to restore the StatefulSet. */
    private void extendDeadline(KubernetesApi api) throws IOException, InterruptedException {
        String job = Files.readString(folder.resolve("job")).strip();
        long seconds = api.get(Kind.JOB, job).at("/spec/activeDeadlineSeconds").asLong(0);
        api.set(Kind.JOB, job, Map.of("/spec/activeDeadlineSeconds", 4 * seconds));
        long checkSeconds = Long.parseLong(Files.readString(folder.resolve("seconds")).strip());
        deadlineNanos = System.nanoTime() + Duration.ofSeconds(2 * checkSeconds).toNanos();
    }

    /** Returns the new generation. The fields go back to their owners, or Helm's server-side apply would report conflicts. */
    private long change(KubernetesApi api, JsonNode before, JsonNode template, Object strategy) throws IOException, InterruptedException {
        api.set(Kind.STATEFUL_SET, statefulSet, Map.of("/spec/template", template, "/spec/updateStrategy", strategy));
        return api.set(Kind.STATEFUL_SET, statefulSet, Map.of("/metadata/managedFields", before.at("/metadata/managedFields")))
                .at("/metadata/generation").asLong(0);
    }

    private static boolean isReady(String name, JsonNode pod) throws IOException {
        if (pod.at("/status/containerStatuses").valueStream().anyMatch(status -> status.path("restartCount").asInt(0) >= MAX_RESTARTS)) {
            throw new IOException(name + " fails with the new revision too");
        }
        return pod.at("/status/conditions").valueStream().anyMatch(condition ->
                condition.path("type").asString("").equals("Ready") && condition.path("status").asString("").equals("True"));
    }

    private void await(String failure, Condition condition) throws IOException, InterruptedException {
        while (!condition.holds()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IOException(failure + " in time");
            }
            Thread.sleep(PAUSE);
        }
    }
}
