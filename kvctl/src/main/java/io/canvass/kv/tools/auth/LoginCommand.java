package io.canvass.kv.tools.auth;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

import io.canvass.kv.node.security.Issuer;
import io.canvass.kv.node.security.ProviderClient;
import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.Context;
import io.canvass.kv.tools.cli.Contexts;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Login;
import io.canvass.kv.tools.cli.NodeOptions;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code kvctl login}, with OAuth's device flow (RFC 8628). */
@Command(
        name = "login",
        description = "Sign in through a browser on any device. The context then uses this login instead of its token"
                + " file. Without a context, one is saved for --url.")
public final class LoginCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Option(names = "--issuer", paramLabel = "NAME", description = "Where to sign in, if the nodes offer a choice.")
    private Optional<String> issuerName = Optional.empty();

    @Option(
            names = "--issuer-ca",
            paramLabel = "FILE",
            description = "PEM file with the CA of the provider's certificate. Default: the CAs that Java trusts.")
    private Optional<Path> issuerCa = Optional.empty();

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Override
    public Integer call() throws InterruptedException {
        JsonNode issuer = choose(ask("check", Optional.empty()).path("signIn"));
        String url = issuer.path("url").asString("");
        String clientId = issuer.path("clientId").asString("");
        String scope = issuer.path("scope").asString("openid");
        String ca = issuerCa.map(file -> file.toAbsolutePath().toString()).orElse("");
        try (ProviderClient provider = new ProviderClient(url, ca)) {
            JsonNode tokens = Login.requiring("id_token", new DeviceFlow(provider, this::say, TimeUnit.SECONDS::sleep)
                    .authorize(clientId, scope));
            String token = tokens.path("id_token").asString();
            var _ = Issuer.claims(token);
            String caller = ask("whoami", Optional.of(token)).path("principal").asString("");
            Contexts contexts = Contexts.ofUser();
            String context = nodes.context().orElseGet(() -> saveContext(contexts));
            new Login(contexts.login(context)).begin(url, clientId, scope, ca, tokens);
            Output.of(spec).println(Printable.text("Signed in as " + caller + ", in the context " + context + "."));
            if (tokens.path("refresh_token").stringValue("").isEmpty()) {
                say("Warning: The provider will not renew this login: " + Login.NO_REFRESH_TOKEN + ".");
            }
            if (nodes.hasOwnToken()) {
                say("Warning: --token-file, KVCTL_TOKEN_FILE or KVCTL_TOKEN is set, and overrides the login.");
            }
            return ExitStatus.DONE;
        } catch (IOException e) {
            throw new ToolException(
                    ExitStatus.REFUSED, "The sign-in at " + url + " failed: " + TextFile.reason(e).strip() + ".");
        }
    }

    private JsonNode ask(String what, Optional<String> token) {
        try (ClusterClient client = nodes.client(TIMEOUT, token)) {
            return client.get("/v1/auth/" + what).object();
        }
    }

    private JsonNode choose(JsonNode offered) {
        if (offered.isEmpty()) {
            throw new ToolException(ExitStatus.REFUSED,
                    "The node offers no sign-in. It needs an issuer with kv.security.issuers.NAME.sign-in=true.");
        }
        List<String> names = offered.valueStream().map(issuer -> issuer.path("name").asString("")).toList();
        int index = issuerName.map(names::indexOf).orElse(names.size() == 1 ? 0 : -1);
        if (index < 0) {
            throw new ToolException(ExitStatus.USAGE, "--issuer must be one of " + String.join(", ", names) + ".");
        }
        return offered.path(index);
    }

    /** Names it after the first node, and never replaces another context. */
    private String saveContext(Contexts contexts) {
        Context context = nodes.withoutToken();
        String host = nodes.urls().getFirst().getRawAuthority().replaceAll("^[\\W_]+", "").replaceAll("[^\\w.]+", "-");
        String stem = host.substring(0, Math.min(host.length(), 60));
        String name = stem;
        for (int n = 2; contexts.names().contains(name) && !contexts.read(name).equals(context); n++) {
            name = stem + "-" + n;
        }
        contexts.save(name, context);
        if (contexts.current().isEmpty()) {
            contexts.use(name);
        } else {
            say("Another context is current. To switch, run: kvctl context use " + name);
        }
        return name;
    }

    private void say(String line) {
        spec.commandLine().getErr().println(Printable.text(line));
        spec.commandLine().getErr().flush();
    }

    /** {@code kvctl logout}. */
    @Command(name = "logout", description = "Forget the context's login. Your session at the provider stays.")
    public static final class Logout implements Runnable {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
        boolean help;

        @Mixin
        private NodeOptions nodes = new NodeOptions();

        @Override
        public void run() {
            boolean had = nodes.context().map(Contexts.ofUser()::logOut).orElse(false);
            Output.of(spec).println(had ? "Signed out." : "There was no login.");
        }
    }
}
