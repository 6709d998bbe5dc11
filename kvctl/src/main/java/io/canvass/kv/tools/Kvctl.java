package io.canvass.kv.tools;

import java.io.PrintWriter;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

import io.canvass.kv.tools.auth.IdentityCommand;
import io.canvass.kv.tools.auth.LoginCommand;
import io.canvass.kv.tools.auth.RoleCommand;
import io.canvass.kv.tools.auth.TokenCommand;
import io.canvass.kv.tools.auth.WhoAmICommand;
import io.canvass.kv.tools.auth.declared.AccessCommand;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;
import io.canvass.kv.tools.keys.CompactCommand;
import io.canvass.kv.tools.keys.DelCommand;
import io.canvass.kv.tools.keys.GetCommand;
import io.canvass.kv.tools.keys.HistoryCommand;
import io.canvass.kv.tools.keys.LeaseCommand;
import io.canvass.kv.tools.keys.ListCommand;
import io.canvass.kv.tools.keys.LockCommand;
import io.canvass.kv.tools.keys.LocksCommand;
import io.canvass.kv.tools.keys.PutCommand;
import io.canvass.kv.tools.keys.UsageCommand;
import io.canvass.kv.tools.keys.WatchCommand;
import io.canvass.kv.tools.keys.folder.InstancesCommand;
import io.canvass.kv.tools.keys.folder.PullCommand;
import io.canvass.kv.tools.keys.folder.PushCommand;
import io.canvass.kv.tools.keys.folder.PushesCommand;
import io.canvass.kv.tools.keys.transfer.ExportCommand;
import io.canvass.kv.tools.keys.transfer.ImportCommand;
import io.canvass.kv.tools.keys.undo.UndoCommand;
import io.canvass.kv.tools.migrate.MigrateCommand;
import io.canvass.kv.tools.rollout.PeerSecretCommand;
import io.canvass.kv.tools.rollout.PreflightCommand;
import io.canvass.kv.tools.setup.check.CheckSettingsCommand;
import io.canvass.kv.tools.setup.init.InitCommand;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;

import static java.util.Map.entry;

/** The root command. Register new subcommands here. */
@Command(
        name = Kvctl.NAME,
        description = "Administer a Canvass cluster, and read and write its keys.",
        mixinStandardHelpOptions = true,
        versionProvider = Kvctl.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        footer = "%nThe options --context, --url, --ca, --cert, --key, --token-file, --timeout and --json can also stand before the command.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:done, or the answer is yes",
            "1:refused, failed, or the answer is no; nothing was changed",
            "2:invalid usage",
            "3:node or cluster unavailable; nothing was changed",
            "4:outcome unknown, or the output could not be written"
        })
public final class Kvctl {
    static final String NAME = Output.PROGRAM;
    private static final String SET_LOCALE = "Use UTF-8. If you run the jar directly, set LC_ALL=C.UTF-8.";
    private static final Set<String> ASKS_FOR_HELP = Set.of("-h", "--help", "-V", "--version");
    /** Suppliers, so that only the command that runs is loaded. */
    private static final Map<String, Supplier<Class<?>>> SUBCOMMANDS = Map.ofEntries(
            entry("access", () -> AccessCommand.class),
            entry("alarms", () -> AlarmsCommand.class),
            entry("check-settings", () -> CheckSettingsCommand.class),
            entry("compact", () -> CompactCommand.class),
            entry("completion", () -> CompletionCommand.class),
            entry("context", () -> ContextCommand.class),
            entry("del", () -> DelCommand.class),
            entry("encrypt", () -> EncryptCommand.class),
            entry("export", () -> ExportCommand.class),
            entry("get", () -> GetCommand.class),
            entry("heal", () -> HealCommand.class),
            entry("history", () -> HistoryCommand.class),
            entry("identity", () -> IdentityCommand.class),
            entry("import", () -> ImportCommand.class),
            entry("init", () -> InitCommand.class),
            entry("instances", () -> InstancesCommand.class),
            entry("leader", () -> LeaderCommand.class),
            entry("lease", () -> LeaseCommand.class),
            entry("list", () -> ListCommand.class),
            entry("lock", () -> LockCommand.class),
            entry("locks", () -> LocksCommand.class),
            entry("login", () -> LoginCommand.class),
            entry("logout", () -> LoginCommand.Logout.class),
            entry("member", () -> MemberCommand.class),
            entry("migrate-etcd", () -> MigrateCommand.class),
            entry("peer-secret", () -> PeerSecretCommand.class),
            entry("preflight", () -> PreflightCommand.class),
            entry("pull", () -> PullCommand.class),
            entry("push", () -> PushCommand.class),
            entry("pushes", () -> PushesCommand.class),
            entry("put", () -> PutCommand.class),
            entry("recover", () -> RecoverCommand.class),
            entry("restore", () -> RestoreCommand.class),
            entry("role", () -> RoleCommand.class),
            entry("safe-to-stop", () -> SafeToStopCommand.class),
            entry("snapshot", () -> SnapshotCommand.class),
            entry("status", () -> StatusCommand.class),
            entry("token", () -> TokenCommand.class),
            entry("undo", () -> UndoCommand.class),
            entry("usage", () -> UsageCommand.class),
            entry("watch", () -> WatchCommand.class),
            entry("whoami", () -> WhoAmICommand.class));
    /** These use no library that logs, so they save the time that logging takes to start. */
    private static final Set<String> WITHOUT_LOGGING = Set.of(
            "alarms", "context", "del", "export", "get", "history", "import", "leader", "lease", "list", "lock", "put", "role", "safe-to-stop",
            "pull", "status", "token", "watch", "whoami", "identity", "login", "logout", "encrypt", "usage",
            "instances", "pushes", "compact", "locks");

    private Kvctl() {}

    /**
     * Whether the jar's arguments are a kvctl command. A node's arguments all start with {@code --}. Unknown words also
     * go to kvctl, so that a typo does not start a node.
     */
    public static boolean isCommand(String... args) {
        return args.length > 0 && (!args[0].startsWith("-") || ASKS_FOR_HELP.contains(args[0]) || LeadingOptions.isOne(args[0]));
    }

    /** Runs a subcommand on the calling thread and returns its exit status. */
    public static int run(String... args) {
        if (!WITHOUT_LOGGING.contains(LeadingOptions.command(words(args)))) {
            // The stores' routine log output is noise in a command-line tool.
            LoggingSystem.get(Kvctl.class.getClassLoader()).setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.WARN);
        }
        PrintWriter err = new Output(System.err);
        for (int i = 0; i < args.length; i++) {
            if (!isIntact(args[i])) {
                err.println(NAME + ": Argument " + (i + 1) + " cannot be read as UTF-8. Nothing was done. " + SET_LOCALE);
                return ExitStatus.USAGE;
            }
        }
        return run(new Output(System.out), err, args);
    }

    /**
     * The JVM decodes arguments by the locale. In UTF-8, invalid bytes become U+FFFD. Other encodings may hide them, so
     * only ASCII is trusted there.
     */
    private static boolean isIntact(String argument) {
        return "UTF-8".equals(System.getProperty("sun.jnu.encoding"))
                ? argument.indexOf('\ufffd') < 0
                : argument.chars().allMatch(c -> c < 0x80);
    }

    public static int run(PrintWriter out, PrintWriter err, String... args) {
        List<String> words = words(args);
        String command = LeadingOptions.command(words);
        // Only the command that runs, because picocli is slow to read them all.
        CommandLine root = (SUBCOMMANDS.containsKey(command) ? commands(Set.of(command)) : commands()).setOut(out).setErr(err);
        if (command.isEmpty()) {
            root.usage(err);
            return ExitStatus.USAGE;
        }
        root.setExecutionExceptionHandler((failure, line, _) -> failed(failure, line.getErr()));
        int status = root.execute(LeadingOptions.moved(root, words));
        return status == ExitStatus.DONE && out.checkError() ? failed(Output.failure(), err) : status;
    }

    /** The model of all commands and their options. */
    public static CommandLine commands() {
        return commands(SUBCOMMANDS.keySet());
    }

    private static CommandLine commands(Set<String> names) {
        CommandLine root = new CommandLine(new Kvctl());
        names.stream().sorted().forEach(name -> root.addSubcommand(name, Objects.requireNonNull(SUBCOMMANDS.get(name)).get()));
        return root.setExpandAtFiles(false);
    }

    private static List<String> words(String... args) {
        return List.of(args).subList(args.length > 0 && args[0].equals(NAME) ? 1 : 0, args.length);
    }

    /** Prints the message for an expected failure, and a stack trace for a bug. */
    private static int failed(Exception failure, PrintWriter err) {
        if (failure instanceof ToolException foreseen) {
            (NAME + ": " + foreseen.getMessage()).lines().map(Printable::text).forEach(err::println);
            return foreseen.exitStatus();
        }
        if (failure instanceof InvalidPathException path) {
            err.println(NAME + ": The file name '" + path.getInput() + "' cannot be used in this locale. " + SET_LOCALE);
            return ExitStatus.USAGE;
        }
        failure.printStackTrace(err);
        return ExitStatus.REFUSED;
    }

    /** Reads the version from the jar. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            @Nullable String version = Kvctl.class.getPackage().getImplementationVersion();
            return new String[] {NAME + " " + (version == null ? "(unknown version)" : version)};
        }
    }
}
