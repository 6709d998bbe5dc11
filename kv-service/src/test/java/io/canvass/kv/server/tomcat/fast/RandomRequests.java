package io.canvass.kv.server.tomcat.fast;

import java.util.List;
import java.util.Random;

import io.canvass.kv.node.service.LocalStore;

/** Generates raw requests at and near the limits of what the fast path accepts. Each character represents one byte. */
final class RandomRequests {
    private static final List<String> ODD_KEYS = List.of(
            "", "a/", "a//b", "a/./b", "a/../b", "../x", ".a", "a.", "a%2Fb", "a%00", "a%", "a;b", "a b", "a+b", "a:@,=~", "é", "a?",
            "a?prev=true", "a?format=json", "a?x", "a#b", "a\\b", "k".repeat(1025));
    /** None of these waits for long. */
    private static final List<String> WAITS = List.of(
            "?wait=0s", "?wait=1ms", "?format=json&wait=0s", "?wait=0s&consistency=local", "?wait=", "?wait=%", "?wait=%30s", "?wait=0s&x",
            "?wait=0s&wait=0s", "?wait=0s#", "?wait=[", "?wait=0s?", "?wait=0s&revision=1");
    private static final List<String> ODD_HOSTS = List.of(
            "", "a_b:80", "-a", "a..b", "a:", "a:x", "a:65536", "a:99999999999", "[::1]:1", "[::1", "1.2.3.4", "1.2.3.999", "a b", "a/b");
    private static final List<String> HEADERS = List.of(
            "If-Match: *", "If-Match: \"3\"", "If-Match: x", "If-None-Match: *", "if-none-match:\"2\"  ", "Accept: text/html", "Accept: */*",
            "Accept: ;", "Idempotency-Key: one", "Idempotency-Key: \"", "X-Request-Id: mine", "X-Request-Id: a b", "Connection: close",
            "Connection: Keep-Alive", "Connection: upgrade", "Kv-Routing: local", "Kv-Routing: redirect", "Kv-Routing: x",
            "Kv-Cluster-Id: " + LocalStore.CLUSTER_ID, "Kv-Cluster-Id: 00000000-0000-0000-0000-000000000001", "Kv-Cluster-Id: x",
            "Prefer: return=minimal", "Content-Encoding: gzip", "Content-Range: bytes 0-1/2", "Content-Length: 3", "Content-Length: +3",
            "Content-Type: multipart/form-data; boundary=x", "Content-Type: application/x-www-form-urlencoded", "Host: second",
            "Transfer-Encoding: chunked", "Expect: 100-continue", "Expect: x", "Accept-Encoding: gzip", "Origin: http://a", "Range: bytes=0-1",
            "Authorization: Bearer wrong", "X-Empty:", "X-Folded: a\r\n b", "X-Tab:\ta", "X Space: a", ": a", "X-Long: " + "x".repeat(9000));

    private final Random random;
    private final List<String> credentials;

    RandomRequests(Random random, List<String> credentials) {
        this.random = random;
        this.credentials = credentials;
    }

    String next() {
        String method = pick(rarely() ? List.of("HEAD", "POST", "get", "OPTIONS") : List.of("GET", "GET", "PUT", "PUT", "DELETE"));
        boolean waits = method.equals("GET") && random.nextBoolean();
        StringBuilder request = new StringBuilder(method)
                .append(rarely() ? " /v1/kv64/" : " /v1/kv/")
                .append(pick(rarely() ? ODD_KEYS : List.of("a", "b", "YQ", "app/c")))
                .append(waits ? pick(WAITS) : "")
                .append(rarely() ? " HTTP/1.0" : " HTTP/1.1")
                .append("\r\nHost: ").append(rarely() ? pick(ODD_HOSTS) : "localhost").append("\r\n");
        if (!rarely()) {
            request.append(pick(credentials)).append("\r\n");
        }
        if (waits && !rarely()) {
            request.append(pick(List.of("If-None-Match: *\r\n", "If-None-Match: \"0\"\r\n")));
        }
        while (random.nextInt(3) == 0) {
            request.append(pick(HEADERS)).append("\r\n");
        }
        int length = rarely() ? pick(List.of(4097, 7700 + random.nextInt(600), 20_000)) : random.nextInt(20);
        request.append(method.equals("PUT") != rarely() ? "Content-Length: " + length + "\r\n\r\n" + "v".repeat(length) : "\r\n");
        if (rarely()) {
            request.setCharAt(random.nextInt(request.length()), (char) random.nextInt(256));
        }
        return rarely() ? request.substring(0, random.nextInt(request.length())) : request.toString();
    }

    private boolean rarely() {
        return random.nextInt(14) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
