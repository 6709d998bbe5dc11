package io.canvass.kv.tools.auth.declared;

import java.io.PrintWriter;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.canvass.client.InternalCalls.Message;
import io.canvass.kv.node.service.access.Declaration.Source;
import io.canvass.kv.tools.cli.ClusterClient;
import io.canvass.kv.tools.cli.ClusterClient.Answer;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.Session;
import io.canvass.kv.tools.cli.Table;
import io.canvass.kv.tools.cli.TimeSpan;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code kvctl access}. */
@Command(
        name = "access",
        description = "Manage roles and principals with one file.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = AccessCommand.Apply.class)
public final class AccessCommand {
    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Command(
            name = "apply",
            description = "Create and update the roles and principals that a file declares, and delete those that have"
                    + " left it. Safe to repeat.")
    static final class Apply implements Callable<Integer> {
        /**
         * How a node of build 238c4bf9 refuses the newer fields. The chart's Job meets such nodes in a rollout, and
         * must try again.
         */
        private static final Pattern KNOWS_NO_NAMES =
                Pattern.compile("member '(name|formerly)', which is not known here. Known: roles, tokens");

        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Parameters(
                paramLabel = "FILE",
                description = "YAML or JSON with a 'name', and the lists 'roles', 'tokens', 'certificates' and"
                        + " 'identities'.")
        private Path file = Path.of("");

        @Option(names = "--dry-run", description = "Check the file and show the changes, but do not make them.")
        private boolean dryRun;

        @Option(names = "--name", paramLabel = "NAME", description = "The name of a FILE that does not state its own.")
        private String name = "";

        @Option(names = "--prune", description = "Also delete what was made by hand or by other files, except the"
                + " caller, etcd's users and roles in use.")
        private boolean prune;

        @Option(
                names = "--overlap",
                paramLabel = "DURATION",
                converter = TimeSpan.class,
                defaultValue = "1d",
                description = "How long a replaced secret keeps working. 0s also ends earlier overlaps. Default: ${DEFAULT-VALUE}.")
        private Duration overlap = Duration.ZERO;

        @Option(names = "--json", description = "Print the changes as JSON.")
        private boolean json;

        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Override
        public Integer call() {
            if (!Source.isValid(name)) {
                throw new ToolException(ExitStatus.USAGE, "--name " + Source.RULE + ".");
            }
            JsonNode result = send(new AccessFile(file).read(name).toString());
            if (json) {
                JsonOutput.print(Output.of(spec), result);
            } else {
                print(Output.of(spec), result.path("changes"));
            }
            if (result.has("warning")) {
                spec.commandLine().getErr().println("Warning: " + result.path("warning").asString());
            }
            return ExitStatus.DONE;
        }

        private JsonNode send(String body) {
            try (Session session = cluster.session()) {
                // A session retries only after its first answer, so begin with a request that needs no leader.
                session.get("/v1/auth/whoami");
                Answer answer = session.send(
                        new Message("POST", "/v1/auth/apply?dry-run=" + dryRun + "&prune=" + prune + "&overlap=" + Math.ceilDiv(overlap.toMillis(), 1000) + "s")
                                .header(Source.NAME_HEADER, name)
                                .body("application/json", body.getBytes(StandardCharsets.UTF_8)),
                        UnaryOperator.identity());
                boolean uncertain = session.isUncertain() && !dryRun;
                if (uncertain) {
                    spec.commandLine().getErr().println("An attempt failed and was repeated. It may have made changes that are not listed.");
                }
                if (answer.status() == HttpURLConnection.HTTP_OK) {
                    return answer.object();
                }
                if (!uncertain && KNOWS_NO_NAMES.matcher(answer.text()).find()) {
                    throw new ToolException(ExitStatus.UNAVAILABLE, "The node runs a release that cannot read a file's"
                            + " 'name' or 'formerly'. Repeat the command when it is upgraded. Nothing was changed.");
                }
                throw new ToolException(uncertain ? ExitStatus.UNKNOWN : ExitStatus.REFUSED,
                        Printable.text(String.valueOf(ClusterClient.failure(answer).getMessage())));
            }
        }

        private void print(PrintWriter out, JsonNode changes) {
            Table table = new Table("ACTION", "KIND", "NAME", "DETAILS");
            int count = 0;
            for (JsonNode change : changes) {
                String action = change.path("action").asString();
                count += action.equals("keep") || action.equals("adopt") ? 0 : 1;
                table.row(action, change.path("kind").asString(), change.path("name").asString(),
                        change.path("details").valueStream().map(JsonNode::asString).collect(Collectors.joining(", ")));
            }
            if (!changes.isEmpty()) {
                table.print(out);
            }
            if (count == 0) {
                out.println("The cluster already matches the file.");
            } else {
                out.println(dryRun ? "Dry run: nothing was changed." : "Made " + count + (count == 1 ? " change." : " changes."));
            }
        }
    }
}
