import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The client of scripts/test-kubernetes. It runs in a pod. Each key's value is its name.
 *
 * <pre>
 * write SCHEME HOST PREFIX   writes until /tmp/stop exists, and prints "ok KEY MILLIS" or "failed KEY REASON"
 * check SCHEME HOST...       checks that each host has every key of the standard input
 * </pre>
 *
 * Every write opens a connection, so that it meets the Service's current endpoints, and no write is retried. The scheme
 * "either" is for the rollout that turns on HTTPS: a write that meets the wrong protocol is sent with the other one.
 */
final class Client {
    private static final Pattern INTACT = Pattern.compile("\\{\"key\":\"([^\"]+)\",\"value\":\"\\1\"");
    private static final int MAX_SCHEME_CHANGES = 50;

    private final String token = Files.readString(Path.of("/tmp/token")).strip();

    Client() throws IOException {}

    void main(String[] args) throws Exception {
        System.setProperty("http.keepAlive", "false");
        if (!args[1].equals("http")) {
            trust(Path.of("/client/ca.crt"));
        }
        if (args[0].equals("write")) {
            write(args[1], args[2], args[3]);
        } else if (!check(args[1], List.of(args).subList(2, args.length))) {
            System.exit(1);
        }
    }

    private void write(String scheme, String host, String prefix) throws InterruptedException {
        for (int n = 1; Files.notExists(Path.of("/tmp/stop")); n++) {
            String key = prefix + n;
            long begunNanos = System.nanoTime();
            try {
                if (scheme.equals("either")) {
                    putWithEitherScheme(host, key);
                } else {
                    put(scheme, host, key);
                }
                System.out.println("ok " + key + " " + (System.nanoTime() - begunNanos) / 1_000_000);
            } catch (IOException e) {
                System.out.println("failed " + key + " " + e.toString().replace('\n', ' '));
            }
            Thread.sleep(100);
        }
    }

    private void putWithEitherScheme(String host, String key) throws IOException {
        for (int changes = 0; ; changes++) {
            try {
                put(changes % 2 == 0 ? "http" : "https", host, key);
                return;
            } catch (IOException e) {
                boolean wrongProtocol = e instanceof SSLException || String.valueOf(e.getMessage()).startsWith("400 ");
                if (!wrongProtocol || changes == MAX_SCHEME_CHANGES) {
                    throw e;
                }
            }
        }
    }

    private void put(String scheme, String host, String key) throws IOException {
        HttpURLConnection request = open(scheme, host, "/v1/kv/" + key);
        request.setRequestMethod("PUT");
        request.setDoOutput(true);
        // This also keeps HttpURLConnection from repeating a failed request.
        request.setFixedLengthStreamingMode(key.length());
        try (OutputStream body = request.getOutputStream()) {
            body.write(key.getBytes(UTF_8));
        }
        response(request);
    }

    private boolean check(String scheme, List<String> hosts) throws IOException {
        List<String> keys = new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().toList();
        boolean complete = !keys.isEmpty();
        for (String host : hosts) {
            HttpURLConnection request = open(scheme, host, "/v1/kv?prefix=test/");
            request.setRequestProperty("Accept", "application/x-ndjson");
            Set<String> stored = INTACT.matcher(response(request)).results().map(item -> item.group(1)).collect(Collectors.toSet());
            List<String> missing = keys.stream().filter(key -> !stored.contains(key)).toList();
            System.out.println(host + " lacks " + missing.size() + " of " + keys.size() + " keys " + missing.stream().limit(5).toList());
            complete &= missing.isEmpty();
        }
        return complete;
    }

    private HttpURLConnection open(String scheme, String host, String path) throws IOException {
        HttpURLConnection request = (HttpURLConnection) URI.create(scheme + "://" + host + ":8080" + path).toURL().openConnection();
        request.setRequestProperty("Authorization", "Bearer " + token);
        request.setConnectTimeout(5_000);
        request.setReadTimeout(30_000);
        return request;
    }

    private static String response(HttpURLConnection request) throws IOException {
        int status = request.getResponseCode();
        try (InputStream in = status / 100 == 2 ? request.getInputStream() : request.getErrorStream()) {
            String body = in == null ? "" : new String(in.readAllBytes(), UTF_8);
            if (status / 100 != 2) {
                throw new IOException(status + " " + body);
            }
            return body;
        }
    }

    private static void trust(Path authority) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(authority)) {
            store.setCertificateEntry("ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory managers = TrustManagerFactory.getInstance("PKIX");
        managers.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, managers.getTrustManagers(), null);
        HttpsURLConnection.setDefaultSSLSocketFactory(context.getSocketFactory());
    }
}
