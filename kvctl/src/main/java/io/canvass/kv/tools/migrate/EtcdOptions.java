package io.canvass.kv.tools.migrate;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.NodeOptions;
import io.canvass.kv.tools.cli.Retries;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.proto.etcd.AuthenticateRequest;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.TlsChannelCredentials;
import org.springframework.boot.ssl.SslManagerBundle;
import picocli.CommandLine.Option;

/** Where the source of a migration is, and how to authenticate there. An empty option counts as unset. */
final class EtcdOptions {
    private static final String PASSWORD_VARIABLE = "KVCTL_ETCD_PASSWORD";
    private static final int USUAL_PORT = 2379;

    @Option(
            names = "--etcd",
            paramLabel = "URL",
            split = ",",
            required = true,
            description = "One or more members of the etcd cluster, separated by commas, such as https://etcd-1:2379.")
    private List<String> urls = List.of();

    @Option(
            names = "--etcd-ca",
            paramLabel = "FILE",
            description = "PEM file with the CA of etcd's certificates. Default: the CAs that Java trusts.")
    private String ca = "";

    @Option(names = "--etcd-cert", paramLabel = "FILE", description = "PEM file with a client certificate for etcd. Requires --etcd-key.")
    private String certificate = "";

    @Option(names = "--etcd-key", paramLabel = "FILE", description = "PEM file with the private key for --etcd-cert.")
    private String key = "";

    @Option(names = "--etcd-user", paramLabel = "NAME", description = "An etcd user who may read all keys.")
    private String user = "";

    @Option(
            names = "--etcd-password-file",
            paramLabel = "FILE",
            description = "File with the user's password on a single line. Default: the password in " + PASSWORD_VARIABLE + ".")
    private String passwordFile = "";

    /** @throws ToolException if an option is invalid */
    EtcdConnection connection(Duration timeout, Consumer<String> report) {
        if (certificate.isEmpty() != key.isEmpty()) {
            throw usage("--etcd-cert and --etcd-key must be used together");
        }
        if (urls.isEmpty()) {
            throw usage("--etcd needs a URL");
        }
        List<EtcdConnection.Member> members = urls.stream().map(url -> member(url.strip())).toList();
        return new EtcdConnection(members, login(), new Retries(members.size(), timeout, report));
    }

    /** Like etcdctl, it accepts an address without a scheme. */
    private EtcdConnection.Member member(String text) {
        if (text.contains("@")) {
            throw usage("--etcd must not contain a user or password. Use --etcd-user and --etcd-password-file");
        }
        boolean hasTlsFiles = !ca.isEmpty() || !certificate.isEmpty();
        URI url = parsed(text.contains("://") ? text : (hasTlsFiles ? "https://" : "http://") + text)
                .orElseThrow(() -> usage("--etcd '" + text + "' is not the URL of an etcd member. Use a URL such as https://etcd-1:2379"));
        boolean secure = url.getScheme().equals("https");
        if (hasTlsFiles && !secure) {
            throw usage("--etcd-ca and --etcd-cert need an https URL, but --etcd has " + text);
        }
        return new EtcdConnection.Member(
                url.getHost(), url.getPort() < 0 ? USUAL_PORT : url.getPort(), secure ? tls() : InsecureChannelCredentials.create());
    }

    private static Optional<URI> parsed(String text) {
        try {
            return Optional.of(new URI(text))
                    .filter(_ -> text.matches("https?://[^/?#]+/?"))
                    .filter(url -> url.getHost() != null && url.getPort() <= 0xffff);
        } catch (URISyntaxException _) {
            return Optional.empty();
        }
    }

    private ChannelCredentials tls() {
        SslManagerBundle managers = NodeOptions.bundle("--etcd-", ca, certificate, key).getManagers();
        return TlsChannelCredentials.newBuilder()
                .keyManager(managers.getKeyManagers())
                .trustManager(managers.getTrustManagers())
                .build();
    }

    /** There is no option for the password, because other users could read it in the process list. */
    private Optional<AuthenticateRequest> login() {
        if (user.isEmpty()) {
            if (!passwordFile.isEmpty()) {
                throw usage("--etcd-password-file requires --etcd-user");
            }
            return Optional.empty();
        }
        if (user.contains(":")) {
            throw usage("--etcd-user must not contain a password. Use --etcd-password-file or " + PASSWORD_VARIABLE);
        }
        String password = passwordFile.isEmpty()
                ? System.getenv().getOrDefault(PASSWORD_VARIABLE, "")
                : NodeOptions.text("--etcd-password-file", passwordFile);
        if (password.lines().count() != 1) {
            throw usage("--etcd-user needs one password on a single line, in --etcd-password-file or " + PASSWORD_VARIABLE);
        }
        return Optional.of(AuthenticateRequest.newBuilder().setName(user).setPassword(password).build());
    }

    private static ToolException usage(String problem) {
        return new ToolException(ExitStatus.USAGE, problem + ". No request was sent.");
    }
}
