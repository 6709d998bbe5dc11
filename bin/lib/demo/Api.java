import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The requests that the demonstration sends to a node. None throws: a failure returns false or an empty report. */
final class Api {
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY).build();

    /** @param leader the leader's number, or 0 if the node has none */
    record Health(int leader, long epoch, long preVotes, boolean connected) {}

    Health health(String url) {
        String json = send("GET", url + "/actuator/health/cluster/raft", "").thenApply(HttpResponse::body).exceptionally(_ -> "").join();
        return new Health(
                (int) number(json, "\"leader\":\\{\"id\":\"kv-"),
                number(json, "\"epoch\":"),
                number(json, "\"roundsTotal\":"),
                !json.contains("\"connected\":false"));
    }

    CompletableFuture<Boolean> write(String url) {
        return succeeds(send("PUT", url + "/v1/kv/demo", "\"value\""));
    }

    boolean transferLeadership(String url, int to) {
        return succeeds(send("POST", url + "/v1/cluster/leader", "{\"to\":\"kv-" + to + "\"}")).join();
    }

    private CompletableFuture<HttpResponse<String>> send(String method, String url, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .timeout(Duration.ofSeconds(15))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }

    private static CompletableFuture<Boolean> succeeds(CompletableFuture<HttpResponse<String>> response) {
        return response.thenApply(answer -> answer.statusCode() / 100 == 2).exceptionally(_ -> false);
    }

    /** Returns the first number that follows the pattern, or 0. */
    private static long number(String json, String pattern) {
        Matcher matcher = Pattern.compile(pattern + "(\\d+)").matcher(json);
        return matcher.find() ? Long.parseLong(matcher.group(1)) : 0;
    }
}
