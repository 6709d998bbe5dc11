package io.canvass.kv.e2e.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

import io.canvass.raft.transport.TestAuthority;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Turns on HTTPS, mutual TLS between the nodes, and token authentication. */
public final class Secured implements LocalCluster.Surroundings {
    private static final String ADMIN = "the-first-admin-of-this-cluster-0123456789";
    private static final String ROLE = """
            {"rights":[{"right":"read","prefix":""},{"right":"write","prefix":""},{"right":"lock","prefix":""}]}""";

    public final TestAuthority authority = new TestAuthority("cluster");
    /** Clients trust this one too, so that it can replace the first. */
    public final TestAuthority nextAuthority = new TestAuthority("next");
    public final NodeCertificates certificates = new NodeCertificates(authority);

    @Override
    public Map<String, String> prepare(String id, Path folder) {
        Map<String, String> environment = new HashMap<>(certificates.prepare(id, folder));
        certificates.issue(id, authority.issue(id, "localhost"));
        try {
            Files.writeString(folder.resolve("admin-token"), ADMIN);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return environment;
    }

    @Override
    public List<String> arguments(Path folder) {
        return List.of(
                NodeSettings.HTTPS_BUNDLE + "peers",
                "--kv.peer.tls.bundle=peers",
                "--kv.security.authentication=true",
                "--kv.security.admin-token-file=" + folder.resolve("admin-token"));
    }

    @Override
    public Access access() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, TestAuthority.trustManagers(authority, nextAuthority).toArray(TrustManager[]::new), null);
            return new Access(ADMIN, context);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Creates a replicated token for all keys and locks, without admin rights. Returns once every node accepts it. */
    public static Access application(LocalCluster cluster) {
        LocalNode leader = cluster.awaitLeader();
        return application(leader.url(), cluster.urls(), leader.access());
    }

    static Access application(String leaderUrl, List<String> urls, Access ofAdmin) {
        try (Http admin = new Http(LocalNode.START_LIMIT, ofAdmin)) {
            // A new cluster accepts roles only after it knows that all members support them.
            await("a role").atMost(LocalNode.START_LIMIT)
                    .until(() -> admin.send("PUT", leaderUrl + "/v1/auth/roles/app", ROLE).isSuccess());
            Http.Reply made = admin.send("POST", leaderUrl + "/v1/auth/tokens", "{\"name\":\"app\",\"roles\":[\"app\"]}");
            assertThat(made.status()).as(made.body()).isEqualTo(201);
            Access access = ofAdmin.withToken(made.json().path("token").asString());
            try (Http app = new Http(LocalNode.START_LIMIT, access)) {
                urls.forEach(url -> await("the token at " + url).atMost(LocalNode.START_LIMIT)
                        .until(() -> app.get(url + "/v1/auth/whoami").isSuccess()));
            }
            return access;
        }
    }
}
