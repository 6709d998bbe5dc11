package io.canvass.kv.tools.cli;

import java.net.URI;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import io.canvass.client.InternalCalls.Message;
import tools.jackson.databind.JsonNode;

/** Sends a series of requests that are safe to repeat. It continues on another node if one fails. Not thread-safe. */
public final class Session implements AutoCloseable {
    /** The most items that the API returns on a page. */
    public static final int PAGE_ITEMS = 1_000;

    /** 409 is an earlier attempt in flight, and 501 a cluster that has not yet recorded its members' versions. */
    private static final Set<Integer> TEMPORARY = Set.of(409, 429, 501, 502, 503, 504);

    private final List<URI> urls;
    private final Retries retries;
    private final ClusterClient client;
    private int current;
    private String clusterId = "";
    private boolean uncertain;

    /** @param client is closed with this session */
    public Session(List<URI> urls, URI first, ClusterClient client, Retries retries) {
        this.urls = urls;
        this.current = urls.indexOf(first);
        this.client = client;
        this.retries = retries;
    }

    /** @throws ToolException if the request is refused, or no node answers it in time */
    public JsonNode call(Function<ClusterClient, ClusterClient.Answer> request) {
        return repeat(request).object();
    }

    /** @param request asks for another attempt as in {@link Retries#call} */
    public <T> T repeat(Function<ClusterClient, T> request) {
        return retries.call(() -> {
            try {
                return request.apply(node());
            } catch (ToolException e) {
                uncertain |= e.exitStatus() == ExitStatus.UNKNOWN;
                current = (current + 1) % urls.size();
                throw e;
            }
        });
    }

    /**
     * Like {@link #call}, but also returns a refusal. Only the cluster that answered the first of these requests accepts the others,
     * because revisions mean something else in a cluster that replaces it.
     *
     * @param verdict finds a failure inside a response, or else returns the response
     */
    public ClusterClient.Answer send(Message message, UnaryOperator<ClusterClient.Answer> verdict) {
        return repeat(node -> {
            ClusterClient.Answer answer = verdict.apply(node.send(clusterId.isEmpty() ? message : message.header(ClusterClient.CLUSTER_ID, clusterId)));
            if (TEMPORARY.contains(answer.status())) {
                boolean notApplied = answer.json().path("outcome").asString("").equals("not-applied");
                throw new ToolException(notApplied ? ExitStatus.UNAVAILABLE : ClusterClient.lost(message), String.valueOf(ClusterClient.failure(answer).getMessage()));
            }
            clusterId = clusterId.isEmpty() ? answer.clusterId() : clusterId;
            return answer;
        });
    }

    /** Empty before the first response to {@link #send}. */
    public String clusterId() {
        return clusterId;
    }

    /** Whether a failed attempt may have changed something. */
    public boolean isUncertain() {
        return uncertain;
    }

    /** The node that answered last, for a request that is not repeated. It is closed with this session. */
    public ClusterClient node() {
        return client.at(urls.get(current).toString());
    }

    public JsonNode get(String path) {
        return call(node -> node.get(path));
    }

    /** Reads the pages of a listing that has a cursor, each when it is needed. The path must have a query. */
    public Iterable<JsonNode> pages(String path) {
        return pages(path, page -> "cursor=" + ClusterClient.segment(page.path("next").asString("")));
    }

    /** @param next gives the query parameter for the page that follows the given one */
    public Iterable<JsonNode> pages(String path, Function<JsonNode, String> next) {
        return () -> new Iterator<>() {
            private Optional<String> unread = Optional.of(path);

            @Override
            public boolean hasNext() {
                return unread.isPresent();
            }

            @Override
            public JsonNode next() {
                JsonNode page = get(unread.orElseThrow());
                unread = page.path("more").asBoolean(false) ? Optional.of(path + "&" + next.apply(page)) : Optional.empty();
                return page;
            }
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
