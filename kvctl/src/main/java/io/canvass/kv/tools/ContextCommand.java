package io.canvass.kv.tools;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.Context;
import io.canvass.kv.tools.cli.Contexts;
import io.canvass.kv.tools.cli.JsonOutput;
import io.canvass.kv.tools.cli.NodeOptions;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.Table;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "context", description = "Saved contexts, which replace the connection options.", synopsisSubcommandLabel = "COMMAND")
final class ContextCommand {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(names = {"-h", "--help"}, usageHelp = true, scope = CommandLine.ScopeType.INHERIT, description = "Show this help.")
    boolean help;

    @Command(
            name = "save",
            description = "Save the connection options under a name, and make it the current context if there is none. The context"
                    + " refers to the files, and holds no secret.")
    void save(@Mixin NodeOptions nodes, @Parameters(paramLabel = "NAME") String name) {
        Contexts contexts = Contexts.ofUser();
        contexts.save(name, nodes.toContext());
        if (contexts.current().isEmpty()) {
            contexts.use(name);
        }
        report("Saved the context " + name + ". ", contexts);
    }

    @Command(name = "use", description = "Choose the context of all later commands.")
    void use(
            @Parameters(paramLabel = "CONTEXT", description = "A saved name, a context's file, or a folder with context.yaml.") String reference) {
        Contexts contexts = Contexts.ofUser();
        contexts.use(reference);
        report("", contexts);
    }

    @Command(name = "unset", description = "Use no context.")
    void unset() {
        Contexts contexts = Contexts.ofUser();
        contexts.unset();
        report("", contexts);
    }

    @Command(name = "delete", description = "Delete a saved context, but not the files that it refers to.")
    void delete(@Parameters(paramLabel = "NAME") String name) {
        Contexts contexts = Contexts.ofUser();
        contexts.delete(name);
        report("Deleted the context " + name + ". ", contexts);
    }

    @Command(name = "list", description = "List the contexts, and mark the current one.")
    void list(@Option(names = "--json", description = ClusterOptions.WithJson.DESCRIPTION) boolean json) {
        Contexts contexts = Contexts.ofUser();
        Optional<String> inUse = contexts.inUse();
        Table table = new Table("CURRENT", "NAME", "URL");
        for (String name : Stream.concat(contexts.names().stream(), inUse.stream()).distinct().toList()) {
            boolean current = inUse.equals(Optional.of(name));
            Map<String, Object> fields = new TreeMap<>(Map.of("name", name, "current", current));
            String nodes;
            try {
                Context context = contexts.read(name);
                fields.putAll(context.fields());
                nodes = String.join(",", context.urls());
            } catch (ToolException e) {
                nodes = String.valueOf(e.getMessage());
                fields.put("error", nodes);
            }
            table.row(current ? "*" : "", name, nodes);
            if (json) {
                JsonOutput.print(Output.of(spec), fields);
            }
        }
        if (!json) {
            table.print(Output.of(spec));
        }
    }

    private void report(String done, Contexts contexts) {
        Output.of(spec).println(done
                + contexts.current().map(name -> "The current context is " + Printable.text(name) + ".").orElse("There is no current context."));
        for (String variable : List.of("KVCTL_CONTEXT", "KVCTL_URL", "KVCTL_TOKEN", "KVCTL_TOKEN_FILE")) {
            if (!System.getenv().getOrDefault(variable, "").isBlank()) {
                spec.commandLine().getErr().println("Warning: " + variable + " is set, and overrides the current context.");
            }
        }
    }
}
