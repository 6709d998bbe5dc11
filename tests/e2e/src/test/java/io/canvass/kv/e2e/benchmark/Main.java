package io.canvass.kv.e2e.benchmark;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.kv.e2e.harness.Namespaces;
import io.canvass.kv.e2e.harness.Repository;

/** Runs the {@link Comparison}, the {@link FleetComparison} or the {@link LargeStore} in its own namespaces. */
public final class Main {
    /** With less inlining, the optimizing compiler finishes the generator's code during the warm-up. */
    static final List<String> COMPILER = List.of("-XX:FreqInlineSize=60", "-XX:InlineSmallCode=600", "-XX:MaxInlineLevel=8");
    /** One JVM has the clients of all instances. */
    private static final List<String> FLEET_FLAGS =
            Stream.concat(COMPILER.stream(), Stream.of("-Xmn256m", "-Xms1g", "-Xmx3g")).toList();

    private Main() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        if (!Namespaces.mayDelayLinks()) {
            System.err.println("Cannot create network namespaces or TUN devices. Run the benchmark as root.");
            System.exit(1);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        System.out.println("Preparing the AOT cache, once for each build ...");
        try {
            if (args[0].equals("large")) {
                LargeStore.runInNamespaces(COMPILER, Repository.imageApplication());
                return;
            }
            Options options = Options.ofProperties();
            if (!options.baseline().isEmpty()) {
                List<String> baseline = Repository.imageApplication(Path.of(options.baseline()), Path.of(options.baselineFlags()));
                System.setProperty(Comparison.BASELINE_ARGUMENTS, String.join("\n", baseline));
            }
            if (args[0].equals("fleet")) {
                Namespaces.run(FLEET_FLAGS, FleetComparison.class, options.limit().plusHours(1), List.of(),
                        Repository.imageApplication());
                return;
            }
            Namespaces.run(COMPILER, Comparison.class, options.limit(), List.of(), Repository.imageApplication());
        } catch (AssertionError e) {
            System.err.println("The benchmark failed: " + e.getMessage());
            System.exit(1);
        }
    }
}
