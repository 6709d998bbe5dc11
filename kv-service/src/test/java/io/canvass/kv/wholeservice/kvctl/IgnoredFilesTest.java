package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.canvass.kv.tools.cli.ExitStatus.DONE;
import static io.canvass.kv.tools.cli.ExitStatus.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class IgnoredFilesTest extends FolderCommands {
    @ParameterizedTest
    @ValueSource(strings = {".gitignore", "config/.gitignore", "config/eu/.gitignore", ".git/info/exclude"})
    void anIgnoredFileIsNeitherStoredNorProposedNorShown(String rules) throws Exception {
        write("a", "1");
        write("eu/encrypt.key", "hunter2");
        checkOut(rules, "*.key");
        for (String option : List.of("--prune", "--ask", "--dry-run", "--check", "--ignored=encrypt.key")) {
            assertThat(push(REFUSED, "--diff=full", option)).contains("eu/encrypt.key: Git ignores it", "--ignored")
                    .doesNotContain("hunter2");
        }
        assertThat(store.commands()).isEmpty();
    }

    @Test
    void anOptionNamesTheIgnoredFilesToPush() throws Exception {
        checkOut(".gitignore", "build/\n.env\n.private/");
        for (String name : List.of("build/a", "build/eu/b", ".env", ".private/key")) {
            write(name, "1");
        }
        assertThat(push(REFUSED, "--ignored=build/a")).contains("build/eu/b: Git").doesNotContain("build/a:", ".env:");
        assertThat(push(REFUSED, "--ignored=build/*", "--hidden=.private")).contains(".private/key: Git");
        assertThat(push(DONE, "--ignored=build/*", "--hidden=.env")).doesNotContain("Git");
        assertThat(withoutKept()).containsOnlyKeys("app/build/a", "app/build/eu/b", "app/.env");
    }

    @Test
    void aTrackedFileIsNotIgnoredAndNeitherIsANewOne() throws Exception {
        checkOut(".gitignore", "*.key\n!public.key");
        for (String name : List.of("tracked.key", "public.key", "new")) {
            write(name, "1");
        }
        git("add", "-f", "config/tracked.key");
        assertThat(push(DONE)).contains("3 to create");
    }

    @ParameterizedTest
    @ValueSource(strings = {"gr\u00fcn", "gru\u0308n", "a b ", "\"a\"", ":(top)a", "*", "-a", "a+%41", "[a]/b"})
    void everyNameIsJudgedByItself(String name) throws Exception {
        checkOut(".gitignore", "*.key");
        write(name, "1");
        push(DONE);
        write(name + ".key", "1");
        assertThat(push(REFUSED)).containsOnlyOnce("Git ignores it");
    }

    @ParameterizedTest
    @ValueSource(strings = {".gitignore config/", ".gitignore config/*", ".gitignore *", "config/.gitignore *"})
    void aFolderThatIsIgnoredAsAWholeIsPushed(String rule) throws Exception {
        write("a", "1");
        write("eu/b", "1");
        checkOut(rule.split(" ", 2)[0], rule.split(" ", 2)[1]);
        git("add", "-f", write(".gitkeep", "").toString());
        assertThat(push(DONE)).contains("2 to create");
        assertThat(kvctl(DONE, Stream.of("push", folder + "/eu", "eu"))).contains("1 to create");
    }

    @ParameterizedTest
    @ValueSource(strings = {"*.key", "config/*\n!config/a.yml", "*\n!*/\n!*.yml"})
    void aFolderIsNotIgnoredAsAWholeIfGitWouldTakeOtherFiles(String rules) throws Exception {
        checkOut(".gitignore", rules);
        write("encrypt.key", "1");
        if (rules.contains("yml")) {
            write("a.yml", "a: 1");
        }
        assertThat(push(REFUSED)).contains("encrypt.key: Git").doesNotContain("a.yml");
    }

    @Test
    void aLinkIsRefusedIfItOrItsTargetIsIgnored() throws Exception {
        checkOut(".gitignore", "private/\nlocal*");
        write("private/key", "1");
        write("eu/a", "1");
        for (String link : List.of("file private/key", "folder private", "local eu/a", "locals eu", "fine eu")) {
            Files.createSymbolicLink(folder.resolve(link.split(" ", 2)[0]), Path.of(link.split(" ", 2)[1]));
        }
        assertThat(push(REFUSED, "--ignored=private/*"))
                .contains("file: Git", "folder/key: Git", "local: Git", "locals/a: Git").doesNotContain("fine");
    }

    @ParameterizedTest
    @ValueSource(strings = {"submodule", "untracked", "in an ignored folder", "in no checkout"})
    void aCheckoutInsideTheFolderHasItsOwnRules(String kind) throws Exception {
        write("lib/eu/a", "1");
        write("lib/.gitignore", "*.key");
        git("-C", "config/lib", "init", "-q", "--separate-git-dir", top + "/lib.git");
        if (!kind.equals("in no checkout")) {
            checkOut(".gitignore", kind.equals("in an ignored folder") ? "config/" : "a");
        }
        if (kind.equals("submodule")) {
            git("update-index", "--add", "--cacheinfo", "160000," + "1".repeat(40) + ",config/lib");
        }
        push(DONE);
        write("lib/eu/encrypt.key", "1");
        assertThat(push(REFUSED)).contains("lib/eu/encrypt.key: Git").doesNotContain("lib/eu/a");
    }

    @Test
    void anIgnoredCheckoutInsideTheFolderIsRefused() throws Exception {
        checkOut(".gitignore", "vendor/");
        write("vendor/lib/a", "1");
        git("-C", "config/vendor/lib", "init", "-q");
        assertThat(push(REFUSED)).contains("vendor/lib/a: Git");
    }

    @ParameterizedTest
    @ValueSource(strings = {".git/index", ".git/config", "config/.git"})
    void aCheckoutThatCannotBeReadIsRefusedWithTheReason(String damaged) throws Exception {
        checkOut(".gitignore", "*.key");
        write("encrypt.key", "1");
        Files.writeString(top.resolve(damaged), "[damaged");
        assertThat(push(REFUSED)).contains("cannot be read: ", "Nothing was pushed", "--ignored '*'");
        assertThat(store.commands()).isEmpty();
        push(DONE, "--ignored=*");
    }

    @ParameterizedTest
    @ValueSource(strings = {".gitignore", "config/.gitignore", "config/eu/.gitignore"})
    void theRulesCountWithoutARepository(String rules) throws Exception {
        write("eu/a", "1");
        Files.writeString(top.resolve(rules), "*.key\n!public.key");
        write("eu/public.key", "1");
        push(DONE);
        write("eu/encrypt.key", "1");
        assertThat(push(REFUSED)).contains("eu/encrypt.key: Git ignores it").containsOnlyOnce("Git ignores it");
        assertThat(push(DONE, "--ignored=eu/*.key")).contains("1 to create");
    }

    /** Many people keep such rules in their home, for a repository of settings. */
    @ParameterizedTest
    @ValueSource(strings = {"*", "/*", "config/"})
    void outerRulesThatIgnoreAPlainFolderDoNotTurnOffItsOwn(String rules) throws Exception {
        Files.writeString(top.resolve(".gitignore"), rules);
        write("a", "1");
        write(".gitignore", "*.key");
        push(DONE);
        write("encrypt.key", "1");
        assertThat(push(REFUSED)).contains("encrypt.key: Git").containsOnlyOnce("Git ignores it");
    }

    @Test
    void theRulesAboveACheckoutDoNotCount() throws Exception {
        Files.writeString(top.resolve(".gitignore"), "*.key");
        write("public.key", "1");
        git("-C", "config", "init", "-q");
        push(DONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8 \ufeff*.key", "UTF-8 a\r\n*.key\r\n", "ISO-8859-1 # gr\u00fcn\n*.key",
        "UTF-8 *.key  \n", "UTF-8 [z-a\n\\\n/\n*.key", "UTF-8 **/encrypt.[jk]ey"})
    void theRulesAreReadInEveryFormThatGitReads(String form) throws Exception {
        write(".gitignore", form.split(" ", 2)[1].getBytes(Charset.forName(form.split(" ", 2)[0])));
        write("a.txt", "1");
        write("encrypt.key", "1");
        assertThat(push(REFUSED)).contains("encrypt.key: Git").containsOnlyOnce("Git ignores it");
    }

    @Test
    void theCaseOfANameCountsOnlyIfItDoesForGit() throws Exception {
        checkOut(".gitignore", "*.Key");
        write("Encrypt.KEY", "1");
        git("config", "core.ignoreCase", "false");
        push(DONE);
        git("config", "core.ignoreCase", "true");
        assertThat(push(REFUSED)).contains("Encrypt.KEY: Git");
    }

    @Test
    void aWorktreeHasTheRulesOfItsRepositoryAndItsOwnIndex() throws Exception {
        write("a", "1");
        checkOut(".git/info/exclude", "*.key");
        commit(".");
        git("worktree", "add", "-q", "--detach", "other");
        folder = top.resolve("other/config");
        write("encrypt.key", "1");
        assertThat(push(REFUSED)).contains("encrypt.key: Git");
        git("-C", "other", "add", "-f", "config/encrypt.key");
        push(DONE);
    }

    @Test
    void theUsersOwnRulesCount() throws Exception {
        checkOut("home/.config/git/ignore", "*.key");
        write("a", "1");
        write("encrypt.key", "1");
        write("local.pem", "1");
        assertThat(pushInNewProcess(Map.of())).contains("encrypt.key: Git").containsOnlyOnce("Git ignores it");
        Files.writeString(top.resolve("home/.gitconfig"), "[include]\npath = ~/more");
        Files.writeString(top.resolve("home/more"), "[core]\nexcludesfile = ~/rules");
        Files.writeString(top.resolve("home/rules"), "*.pem");
        assertThat(pushInNewProcess(Map.of())).contains("local.pem: Git").containsOnlyOnce("Git ignores it");
    }

    /** Git's hooks have this variable. With it, Git would take the pushed folder for the top of the checkout. */
    @Test
    void neitherGitsVariablesNorAMissingLocaleLetAFilePass() throws Exception {
        write("a", "1");
        write("gr\u00fcn/encrypt.key", "1");
        checkOut(".gitignore", "config/gr\u00fcn/*.key");
        assertThat(pushInNewProcess(Map.of("GIT_DIR", top + "/.git"))).contains("/encrypt.key: Git ignores it");
    }

    private void checkOut(String file, String rules) throws IOException, InterruptedException {
        git("init", "-q");
        Files.createDirectories(top.resolve(file).getParent());
        Files.writeString(top.resolve(file), rules + "\n");
    }
}
