package io.canvass.kv.e2e.operations;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.spi.ToolProvider;
import javassist.ClassPool;
import javassist.CtClass;

import io.canvass.kv.e2e.harness.Repository;
import io.canvass.raft.runtime.RaftNode;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.JApiClass;
import japicmp.output.OutputFilter;
import japicmp.output.stdout.StdoutOutputGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Compares the types of {@code canvass-raft} that the manual shows with those of the last release, using japicmp. */
@Tag("gate")
class RaftCompatibilityTest {
    private static final String LIBRARY = "io.canvass.raft.";
    /** What a program imports that follows docs/java/embedding.md of the last release. Nested types count too. */
    private static final Set<String> PROMISED = Set.of(
            "embed.Replica", "embed.ReplicaBuilder", "embed.ReplicatedState",
            "core.Configuration", "core.MemberChange", "core.ReplicaKey",
            "runtime.LogPolicy", "runtime.RaftException", "runtime.RaftListener", "runtime.RaftNode",
            "runtime.StateMachine", "progress.HandoverSettings",
            "transport.PeerIdentity", "transport.PeerSecurity", "transport.PeerTls",
            // The library passes these to a program's listener and state machine.
            "core.Bytes", "core.Entry", "core.EntryKind", "core.RoleName", "core.RoundSummary",
            "runtime.Election", "runtime.SnapshotEnding");
    /** The other members of {@link RaftNode} are for the key-value service. */
    private static final Set<String> PROMISED_OF_NODE = Set.of("changeMembers", "configuration");
    private static final Path CLASSES = Repository.root().resolve("raft-module/target/classes");

    @TempDir
    private Path folder;

    @Test
    void programsWrittenForTheLastReleaseStillCompileAndLink() throws IOException {
        List<JApiClass> types = compare(jarOf(CLASSES, "-c"));

        assertThat(types).map(RaftCompatibilityTest::outerName).containsAll(PROMISED);
        requireCompatible(types);
    }

    @ParameterizedTest
    @CsvSource({
        "embed.Replica, propose", "core.MemberChange$Promote, maxLag", "runtime.RaftNode, changeMembers",
        "core.Entry, index"})
    void removingAPromisedMethodFails(String type, String method) throws Exception {
        List<JApiClass> types = compareWithout(type, method);

        assertThatThrownBy(() -> requireCompatible(types)).hasMessageContainingAll(type, method + "(");
    }

    @ParameterizedTest
    @CsvSource({"runtime.RaftNode, status", "transport.GrpcTransport, close"})
    void removingAMethodThatTheManualDoesNotShowPasses(String type, String method) throws Exception {
        requireCompatible(compareWithout(type, method));
    }

    private List<JApiClass> compareWithout(String type, String method) throws Exception {
        CtClass changed = new ClassPool(true).get(LIBRARY + type);
        changed.removeMethod(changed.getDeclaredMethod(method));
        changed.writeFile(folder.resolve("changed").toString());
        jarOf(CLASSES, "-c");
        return compare(jarOf(folder.resolve("changed"), "-u"));
    }

    /** Returns the promised types that the release has, with their promised members. */
    private List<JApiClass> compare(JApiCmpArchive current) throws IOException {
        JarArchiveComparatorOptions comparison = new JarArchiveComparatorOptions();
        comparison.getClassPathEntries().addAll(List.of(System.getProperty("java.class.path").split(File.pathSeparator)));
        List<JApiClass> types =
                new ArrayList<>(new JarArchiveComparator(comparison).compare(released(), current));
        types.removeIf(type -> type.getOldClass().isEmpty() || !PROMISED.contains(outerName(type)));
        JApiClass node = types.stream()
                .filter(type -> type.getFullyQualifiedName().equals(RaftNode.class.getName()))
                .findAny().orElseThrow();
        node.getMethods().removeIf(method -> !PROMISED_OF_NODE.contains(method.getName()));
        node.getFields().clear();
        // No page shows this refusal, and only a peer that the library now refuses could cause it.
        types.forEach(type -> type.getFields().removeIf(field -> field.getName().equals("OLD_VERSION")));
        return types;
    }

    private static String outerName(JApiClass type) {
        return type.getFullyQualifiedName().replace(LIBRARY, "").replaceFirst("\\$.*", "");
    }

    private static void requireCompatible(List<JApiClass> types) {
        Options report = Options.newDefault();
        report.setOutputOnlyModifications(true);
        // Removes the members that are neither public nor protected.
        new OutputFilter(report).filter(types);
        types.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible());
        assertThat(types).withFailMessage(() -> new StdoutOutputGenerator(report, types).generate()).isEmpty();
    }

    /** The release is in no Maven repository, but its server contains the library. */
    private JApiCmpArchive released() throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(Repository.releasedJar());
                var libraries = Files.newDirectoryStream(jar.getPath("BOOT-INF/lib"), "canvass-raft-*.jar")) {
            Path library = Files.copy(libraries.iterator().next(), folder.resolve("released.jar"));
            return new JApiCmpArchive(library.toFile(), Repository.lastRelease());
        }
    }

    /** @param operation {@code -c} creates the jar, and {@code -u} replaces classes in it */
    private JApiCmpArchive jarOf(Path classes, String operation) {
        File jar = folder.resolve("current.jar").toFile();
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        assertThat(tool.run(System.out, System.err, operation, "-0", "-f", jar.getPath(), "-C", "" + classes, "io"))
                .isZero();
        return new JApiCmpArchive(jar, "current");
    }
}
