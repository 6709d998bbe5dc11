package io.canvass.kv.tools.setup.check;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.canvass.kv.node.config.MemoryPlan;
import io.canvass.kv.node.config.SettingsDryRun;
import io.canvass.kv.node.config.WebSettings;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.cli.ToolException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.io.ApplicationResourceLoader;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.io.support.SpringFactoriesLoader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs the checks, and reports the first failure in the words of a node. */
@Command(
        name = "check-settings",
        description = "Check the settings that a node would read from this environment and these configuration files,"
                + " the files that they name, the data directory and the ports, without starting a node. Run it as the node's user."
                + " Exit status 1 if one of them would stop the start.")
public final class CheckSettingsCommand implements Callable<Integer> {
    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    boolean help;

    @Parameters(paramLabel = "ARGUMENT", description = "The node's arguments. Put '--' before the first one.")
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = "--memory",
            paramLabel = "BYTES",
            defaultValue = "${env:KVCTL_MEMORY:-0}",
            description = "The node's memory limit, to check kv.memory.total. Default: KVCTL_MEMORY, or 0 for no check.")
    private long memoryBytes;

    @Option(
            names = "--heap-percent",
            paramLabel = "N",
            defaultValue = "${env:KVCTL_HEAP_PERCENT:-40}",
            description = "The heap's share of --memory. Default: KVCTL_HEAP_PERCENT, or ${DEFAULT-VALUE}.")
    private int heapPercent;

    @Option(
            names = "--node-certificate",
            paramLabel = "FILE",
            defaultValue = "${env:KVCTL_NODE_CERTIFICATE:-}",
            description = "PEM file with a peer certificate that must name all of --node-ids. Default: KVCTL_NODE_CERTIFICATE, or none.")
    private String certificate = "";

    @Option(
            names = "--node-ids",
            paramLabel = "ID,ID",
            defaultValue = "${env:KVCTL_NODE_IDS:-}",
            description = "The nodes that share --node-certificate. Default: KVCTL_NODE_IDS.")
    private String nodeIds = "";

    @Option(names = "--own-heap", description = "Check kv.memory.total against this machine and this JVM's heap, as 'canvass check' does.")
    private boolean ownHeap;

    @Option(names = "--elsewhere", description = "The node runs on another machine, so do not check its directories and ports.")
    private boolean elsewhere;

    @Option(
            names = "--absent-paths",
            paramLabel = "PATH,PATH",
            defaultValue = "${env:KVCTL_ABSENT_PATHS:-}",
            description = "Files and folders that only the node has. Missing files there are skipped. Implies --elsewhere."
                    + " Default: KVCTL_ABSENT_PATHS.")
    private String absentPaths = "";

    @Override
    public Integer call() {
        if (memoryBytes < 0 || heapPercent < 1 || heapPercent > 100 || (!certificate.isEmpty() && nodeIds.isEmpty())) {
            throw new ToolException(ExitStatus.USAGE, "--memory must not be negative, --heap-percent must be from 1 to"
                    + " 100, and --node-certificate needs --node-ids.");
        }
        Set<String> notes = new LinkedHashSet<>();
        try (SettingsDryRun settings = SettingsDryRun.of(arguments)) {
            if (ownHeap) {
                var _ = MemoryPlan.of(settings.properties().memory());
            }
            if (memoryBytes > 0) {
                settings.requireFits(memoryBytes, memoryBytes / 100 * heapPercent);
            }
            if (!certificate.isEmpty()) {
                settings.requireNames(readCertificate(), List.of(nodeIds.split(",")));
            }
            new WebSettings(settings.environment()).warnings(settings.plan().url())
                    .forEach(warning -> notes.add("Warning: " + warning));
            List<Path> absent = absentPaths();
            new FileChecks(settings, absent, notes::add).run();
            if (!elsewhere && absent.isEmpty()) {
                new MachineChecks(settings, notes::add).run();
            }
        } catch (RuntimeException e) {
            throw new ToolException(ExitStatus.REFUSED, explain(e));
        }
        notes.forEach(note -> Output.of(spec).println(Printable.text(note)));
        Output.of(spec).println("The settings are valid.");
        return ExitStatus.DONE;
    }

    private List<Path> absentPaths() {
        return Stream.of(absentPaths.split(","))
                .filter(path -> !path.isBlank())
                .map(path -> Path.of(path.strip()).toAbsolutePath().normalize())
                .toList();
    }

    private X509Certificate readCertificate() {
        try (InputStream in = ApplicationResourceLoader.get().getResource(certificate).getInputStream()) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        } catch (IOException | CertificateException e) {
            throw new ToolException(ExitStatus.REFUSED, certificate + " is not a readable PEM certificate (" + e + "). Replace it.");
        }
    }

    /** Uses the words of a node's own report. Analyzers that need an application context are skipped. */
    public static String explain(RuntimeException failure) {
        return SpringFactoriesLoader.forDefaultResourceLocation(CheckSettingsCommand.class.getClassLoader())
                .load(FailureAnalyzer.class, (_, _, _) -> {})
                .stream()
                .map(analyzer -> analyzer.analyze(failure))
                .filter(Objects::nonNull)
                .map(FailureAnalysis::getDescription)
                .findFirst()
                .orElseGet(() -> String.valueOf(NestedExceptionUtils.getMostSpecificCause(failure).getMessage()));
    }
}
