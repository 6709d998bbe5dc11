package io.canvass.kv.tools;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Set;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * The image's health check, which needs neither a shell nor curl. Exits with 0 for a 2xx response, otherwise with 1. It
 * runs often, so it has its own {@code main} and uses only {@code java.base}. Starting kvctl takes twelve times as much
 * CPU.
 *
 * <p>It detects whether the port uses HTTP or HTTPS.
 */
public final class Probe {
    private static final int TIMEOUT_MILLIS = 2000;
    private static final int MOST_SHOWN_BYTES = 1024;
    private static final String PLAIN = "http://";
    /** Wildcard addresses, which a client cannot connect to. */
    private static final Set<String> ANY_ADDRESS = Set.of("", "0.0.0.0", "::", "[::]");
    /** Tomcat's status for a plaintext request to a TLS port. */
    private static final int PLAIN_AT_TLS_PORT = 400;

    private static final String ASKS_FOR_CERTIFICATES = "certificate_required";
    private static final String ASKS_FOR_CERTIFICATES_BEFORE_TLS_1_3 = "bad_certificate";

    private Probe() {}

    /** @param args the URL to check; defaults to the readiness probe of the node in this container */
    public static void main(String[] args) {
        System.exit(ask(args.length > 0 ? args[0] : ownReadiness(System.getenv()), TIMEOUT_MILLIS) ? 0 : 1);
    }

    /**
     * @param environment the node's SERVER_ADDRESS, SERVER_PORT and PORTFILE; the node writes its actual port to
     *     PORTFILE
     */
    static String ownReadiness(Map<String, String> environment) {
        String address = environment.getOrDefault("SERVER_ADDRESS", "");
        String host = ANY_ADDRESS.contains(address) ? "127.0.0.1" : address;
        String port = environment.getOrDefault("SERVER_PORT", "8080");
        try {
            port = Files.readString(Path.of(environment.getOrDefault("PORTFILE", ""))).strip();
        } catch (IOException _) {
            // The file does not exist until the node serves requests.
        }
        return PLAIN + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port + "/readyz";
    }

    /** Prints the response, which the container engine keeps in its health log. */
    static boolean ask(String url, int timeoutMillis) {
        try {
            return answersWell(url, timeoutMillis);
        } catch (SSLException e) {
            String reason = String.valueOf(e.getMessage());
            if (reason.contains(ASKS_FOR_CERTIFICATES) || reason.contains(ASKS_FOR_CERTIFICATES_BEFORE_TLS_1_3)) {
                System.out.println(url + " is running, but its readiness is unknown: it requires a client"
                        + " certificate, and the health check has none. Set server.ssl.client-auth=want to allow the check.");
                return true;
            }
            return noAnswer(url, e);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            return noAnswer(url, e);
        }
    }

    private static boolean noAnswer(String url, Exception reason) {
        System.out.println(url + " did not respond: " + reason);
        return false;
    }

    private static boolean answersWell(String url, int timeoutMillis) throws IOException, GeneralSecurityException {
        HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
        connection.setConnectTimeout(timeoutMillis);
        connection.setReadTimeout(timeoutMillis);
        connection.setInstanceFollowRedirects(false);
        if (connection instanceof HttpsURLConnection tls && InetAddress.getByName(connection.getURL().getHost()).isLoopbackAddress()) {
            trustThisMachine(tls);
        }
        int status = connection.getResponseCode();
        if (status == PLAIN_AT_TLS_PORT && url.startsWith(PLAIN)) {
            return answersWell("https://" + url.substring(PLAIN.length()), timeoutMillis);
        }
        boolean good = status >= 200 && status < 300;
        try (InputStream body = status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
            String text = body == null ? "" : new String(body.readNBytes(MOST_SHOWN_BYTES), StandardCharsets.UTF_8);
            System.out.println(url + " answers " + status + " " + text);
        }
        return good;
    }

    /** Skips verification, because the certificate does not name localhost and the request contains no secrets. */
    private static void trustThisMachine(HttpsURLConnection connection) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {new AnyCertificate()}, null);
        connection.setSSLSocketFactory(context.getSocketFactory());
        connection.setHostnameVerifier((_, _) -> true);
    }

    private static final class AnyCertificate implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
