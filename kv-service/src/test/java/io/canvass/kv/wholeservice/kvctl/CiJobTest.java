package io.canvass.kv.wholeservice.kvctl;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.client.WriteOption;
import io.canvass.kv.tools.cli.ClusterOptions;
import io.canvass.kv.tools.cli.ExitStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the roles and the CI jobs of the manual as they are written, in a checkout and with an imitated instance. */
@Tag("full")
class CiJobTest extends SecuredNode {
    private static final String RESERVED = ".canvass-folders/app%2Fconfig/";
    private static final String REPORT = RESERVED + "instances/shop-web/shop@1";
    private static final String SHOP = "app/config/shop.yml";

    private final String manual;
    private final JsonNode jobs;

    CiJobTest() throws IOException {
        String page = Files.readString(Path.of("../docs/operate/kvctl.md"));
        manual = page.substring(page.indexOf("### A CI job"), page.indexOf("### Pull"));
        Map<String, Object> yaml = new Yaml().load(manual.replaceFirst("(?s).*```yaml\n(.*?)```.*", "$1"));
        jobs = JsonMapper.shared().valueToTree(yaml);
    }

    /** Runs a job with the manual's token, and without Git, as in the image. The output ends with the exit status. */
    private String job(String name) throws IOException, InterruptedException {
        String token = manual.replaceFirst("(?s).*\n" + name + ": +# with the token (\\w+).*", "$1");
        return shell("""
                export KVCTL_URL=https://localhost:%s KVCTL_CA=$PWD/trusted.pem KVCTL_TOKEN=$(cat %s.token)
                rm -rf job && git clone -q --depth=1 "file://$PWD/origin" job && cd job && git checkout -q --detach
                set +e; (set -e; PATH=/none
                %s
                ); echo "status $?"
                """.formatted(server.port(), token, jobs.path(name).path("script").asString()));
    }

    private void commit(String text) throws IOException, InterruptedException {
        Files.createDirectories(folder.resolve("origin/config"));
        for (String name : List.of("shop.yml", "shop-staging.yml", "README.md")) {
            file("origin/config/" + name, text);
        }
        shell("cd origin; git init -qb main; git add .; git -c user.name=a -c user.email=a@b commit -qm change");
    }

    /** An instance with the manual's token, which accepts and applies everything until its client is closed. */
    private CanvassClient startShop() {
        ClusterOptions options = CommandLine.populateCommand(new ClusterOptions(),
                "--context=" + folder, "--token-file=" + folder.resolve("shop-web.token"));
        CanvassClient client = options.keyClient();
        Runnable report = () -> {
            synchronized (this) {
                long revision = client.get(SHOP).orElseThrow().revision();
                long proposal = client.get(RESERVED + "proposal").map(Entry::revision).orElse(0L);
                client.put(REPORT, """
                        {"format":1,"application":"shop","revision":%s,"restartCount":0,"reads":["%s"],
                         "answer":{"proposal":%s,"base":%s,"uncheckedCount":0,"unreadCount":0}}
                        """.formatted(revision, SHOP, proposal, revision), WriteOption.ttl(Duration.ofMinutes(10)));
            }
        };
        Stream.of(SHOP, RESERVED + "proposal").forEach(key -> client.watch(key, (_, _) -> report.run()));
        report.run();
        return client;
    }

    @Test
    void theJobsWorkFromTheFirstPushToARepairAndAnUndo() throws Exception {
        Stream<String> ofTeams = Files.readAllLines(Path.of("../docs/operate/teams.md")).stream()
                .filter(line -> line.matches(". kvctl (role set|token create) .*")).map(line -> line.substring(2));
        assertThat(shell("export KVCTL_CONTEXT=$PWD\n" + Stream.concat(ofTeams,
                manual.lines().filter(line -> line.matches(" +kvctl (role|token) .*"))).collect(Collectors.joining("\n"))))
                .doesNotContain("Removed");
        // GitLab keeps outdated jobs from an environment. The image could not run git for that.
        assertThat(jobs.findValues("before_script")).isEmpty();
        for (String name : List.of("deploy", "repair")) {
            assertThat(jobs.path(jobs.path(name).path("extends").asString()).propertyNames())
                    .contains("environment", "resource_group");
        }
        commit("a: 1");
        assertThat(job("review")).contains("No instance has accepted").endsWith("status 0\n");
        assertThat(job("deploy")).contains("Pushed as").endsWith("status 0\n");

        commit("a: 2");
        try (CanvassClient shop = startShop()) {
            assertThat(job("review")).contains("Answered: 1 of shop").endsWith("status 0\n");
            assertThat(job("deploy")).contains("reads: README.md, shop-staging.yml", "Applied by 1 instance.")
                    .doesNotContain("Warning").endsWith("status 0\n");
            assertThat(shop.get(SHOP).orElseThrow().text()).isEqualTo("a: 2");
        }
        run("del", REPORT);
        commit("a: 3");
        assertThat(job("deploy")).contains("push without --ask").endsWith("status 1\n");
        assertThat(job("repair")).contains("Pushed as").endsWith("status 0\n");

        for (String token : List.of("shop-web.token", "review.token")) {
            exits(ExitStatus.REFUSED, "--token-file", folder.resolve(token), "put", SHOP, "a: 4");
            exits(ExitStatus.REFUSED, "--token-file", folder.resolve(token), "del", "--prefix", RESERVED + "pushes/");
        }
        run("compact", "now");
        run("--token-file", folder.resolve("deploy.token"), "undo", "--last", "app/config/", "--yes");
        assertThat(run("get", SHOP)).isEqualTo("a: 2\n");
    }
}
