package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

import static io.canvass.kv.tools.cli.ExitStatus.DONE;
import static io.canvass.kv.tools.cli.ExitStatus.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

/** Pushes with {@code --prune} from the checkouts that pipelines make. The store begins with the whole commit. */
@Tag("full")
class CommittedFilesTest extends FolderCommands {
    private static final String LFS_POINTER =
            "version https://git-lfs.github.com/spec/v1\noid sha256:" + "0a".repeat(32) + "\nsize 12345\n";

    @BeforeEach
    void pushTheOrigin() throws Exception {
        folder = top.resolve("shared");
        write("database", "1");
        commit("shared");
        folder = top.resolve("origin/config");
        for (String name : List.of("a", "shop/b", "billing/gr\u00fcn")) {
            write(name, "1");
        }
        git("-C", "origin", "init", "-q");
        fetching("-C", "origin", "submodule", "add", "../shared", "config/shared");
        commit("origin");
        push(DONE);
    }

    private void fetching(String... arguments) throws IOException, InterruptedException {
        git(Stream.concat(Stream.of("-c", "protocol.file.allow=always"), Stream.of(arguments)).toArray(String[]::new));
    }

    private void cloneWith(String options) throws IOException, InterruptedException {
        git("-C", "origin", "config", "uploadpack.allowFilter", "true");
        fetching(Stream.concat(Stream.of("clone", "file://" + top + "/origin", "job"), Stream.of(options.split(" ")))
                .toArray(String[]::new));
        folder = top.resolve("job/config");
    }

    private void assertRefused(String... words) {
        Map<String, String> before = new TreeMap<>(store.contents());
        for (String option : List.of("--keep=0s", "--dry-run", "--check", "--ignored=*")) {
            assertThat(push(REFUSED, "--prune", option)).contains(words).contains("Nothing was pushed");
        }
        assertThat(store.contents()).isEqualTo(before);
        push(DONE);
    }

    private void assertPrunes(String... names) {
        Stream.of(names).forEach(name -> put("1", "app/" + name));
        assertThat(push(DONE, "--prune")).contains(" " + names.length + " to delete");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-q", "--depth=1", "--filter=blob:none", "--filter=tree:0", "--reference=origin"})
    void aSubmoduleThatIsNotCheckedOutKeepsItsKeys(String options) throws Exception {
        cloneWith(options);
        assertRefused("shared/database: the submodule shared is not checked out");
        fetching("-C", "job", "submodule", "update", "--init");
        assertPrunes("old", "shop/old", "shared/old", "a/b", "shop", "shared");
    }

    @Test
    void aSubmoduleInASubmoduleKeepsItsKeys() throws Exception {
        commitInnerRepository();
        fetching("-C", "origin/config/shared", "submodule", "add", top + "/inner", "inner");
        commit("origin/config/shared");
        commit("origin");
        push(DONE);
        git("-C", "origin/config/shared", "submodule", "deinit", "inner");
        assertRefused("shared/inner/c: the submodule shared/inner is not checked out");
    }

    private void commitInnerRepository() throws IOException, InterruptedException {
        Files.writeString(Files.createDirectory(top.resolve("inner")).resolve("c"), "1");
        commit("inner");
    }

    /** {@code git pull} leaves a submodule at its old commit. */
    @Test
    void aSubmoduleThatIsBehindKeepsTheKeysOfItsNewFiles() throws Exception {
        cloneWith("--recurse-submodules");
        Files.writeString(top.resolve("shared/new"), "1");
        commit("shared");
        fetching("-C", "origin", "submodule", "update", "--remote");
        commit("origin");
        put("1", "app/shared/new");
        git("-C", "job", "pull", "--no-recurse-submodules");
        assertRefused("shared/new: the submodule shared lacks the commit");
        git("-C", "job/config/shared", "fetch");
        assertRefused("shared/new: the commit has this file");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--cone config/shop config/shared", "--sparse-index config/shop config/shared",
        "--no-cone /* !billing/"})
    void aSparseCheckoutKeepsTheKeysOfTheOtherFolders(String patterns) throws Exception {
        cloneWith("--recurse-submodules --filter=blob:none");
        git(("-C job sparse-checkout set --skip-checks " + patterns).split(" "));
        assertRefused("billing/gr\u00fcn: the commit has this file");
        assertThat(kvctl(DONE, Stream.of("push", folder + "/shop", "app/shop", "--prune"))).contains("1 unchanged");
        store.remove("app/billing/gr\u00fcn");
        assertPrunes("billing/old");
    }

    @Test
    void aLinkKeepsTheKeysOfItsTarget() throws Exception {
        Files.createSymbolicLink(folder.resolve("link"), Path.of("shop"));
        commit("origin");
        put("1", "app/link/b");
        Files.delete(folder.resolve("shop/b"));
        assertRefused("link/b: the commit has this file");
        write("shop/b", "1");
        assertPrunes("link/old", "link");
        Files.delete(folder.resolve("link"));
        assertRefused("link/b: the commit has the link link");
    }

    @Test
    void aWorktreeIsComparedWithItsOwnCommit() throws Exception {
        git("-C", "origin", "worktree", "add", "-q", "../job");
        folder = top.resolve("job/config");
        assertRefused("the submodule shared is not checked out");
        git("-C", "job", "rm", "-q", "config/a", "config/shared");
        assertRefused("a: the commit has this file");
        commit("job");
        git("-C", "origin", "gc", "-q");
        assertPrunes("a", "shared/database");
    }

    @Test
    void aFileThatIsRenamedToAnotherSpellingIsPruned() {
        assertPrunes("billing/gru\u0308n", "A", "../a", "shop//b");
    }

    @Test
    void anArchiveKeepsTheKeysOfItsEmptySubmodules() throws Exception {
        cloneWith("-q");
        FileSystemUtils.deleteRecursively(top.resolve("job/.git"));
        assertRefused("shared/database: the submodule shared is not checked out");
        Files.delete(folder.resolve("shared"));
        assertRefused("shared/database: the submodule shared is not checked out");
        write("shared/database", "1");
        assertPrunes("old", "shared/old", "shared-old/a");
    }

    @Test
    void aFolderThatNoCommitHasIsPruned() throws Exception {
        for (String place : List.of("plain", "origin/generated", "new/config")) {
            folder = top.resolve(place);
            write("a", "1");
            git("init", "-q", "new");
            push(DONE, "--prune");
            assertPrunes("shop/b");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"objects", "branch", "sha256"})
    void aCommitThatCannotBeReadStopsOnlyADeletion(String kind) throws Exception {
        Path repository = top.resolve("origin/.git");
        if (kind.equals("branch")) {
            Files.writeString(repository.resolve(git("-C", "origin", "symbolic-ref", "HEAD").strip()), "");
        } else if (kind.equals("objects")) {
            FileSystemUtils.deleteRecursively(repository.resolve("objects"));
        } else {
            folder = top.resolve("other");
            write("a", "1");
            git("init", "-q", "--object-format=sha256", "other");
            commit("other");
            List.of("shop/b", "billing/gr\u00fcn", "shared/database").forEach(name -> store.remove("app/" + name));
        }
        push(DONE, "--prune");
        put("1", "app/old");
        assertRefused("cannot be read", "would delete: old", "kvctl del");
    }

    @Test
    void aPointerOfGitLfsDoesNotReplaceTheContent() throws Exception {
        write("a", LFS_POINTER);
        assertThat(push(REFUSED)).contains("a: it is a Git LFS pointer", "git lfs pull");
        write("a", "A pointer looks like this:\n" + LFS_POINTER);
        push(DONE);
    }

    /** A new process, because JGit looks for Git and measures the file system only once. */
    @Test
    void pushRunsNoProgramAndWritesNoFile() throws Exception {
        Path git = Files.createDirectory(top.resolve("bin")).resolve("git");
        Files.writeString(git, "#!/bin/sh\necho > " + top + "/ran\n");
        Files.setPosixFilePermissions(git, PosixFilePermissions.fromString("rwx------"));
        Files.createDirectory(top.resolve("home"));
        cloneWith("--recurse-submodules");
        git("-C", "job", "add", "-f", write("public.key", "1").toString());
        write(".gitignore", "*.key\n[z-a]");
        put("1", "app/old", "app/shared/old");
        Map<Path, FileTime> before = times();
        assertThat(pushInNewProcess(Map.of(), "--prune", "--json").lines()).hasSize(4)
                .allMatch(line -> line.startsWith("{")).last().asString().contains("\"delete\":2");
        assertThat(times()).isEqualTo(before);
    }

    private Map<Path, FileTime> times() throws IOException {
        Map<Path, FileTime> times = new TreeMap<>();
        try (Stream<Path> all = Files.walk(top)) {
            for (Path path : all.toList()) {
                times.put(path, Files.getLastModifiedTime(path));
            }
        }
        return times;
    }
}
