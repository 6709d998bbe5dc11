package io.canvass.spring;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.spring.OtherProject.Running;
import io.canvass.spring.trials.Relay;
import io.canvass.test.CanvassServer;
import io.canvass.test.CanvassTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringBootVersion;

import static io.canvass.spring.OtherProject.BOOT;
import static io.canvass.spring.OtherProject.CLOUD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The starter with the real Eureka, Hikari and Gateway, and on the oldest and the newest Spring Boot. */
@CanvassTest
@Timeout(900)
@Tag("full")
class OtherLibrariesIT {
    private static final String NEWEST = SpringBootVersion.getVersion();
    private static final String CLOUD_VERSION = "5.1.0";
    private static final String HEALTH = "/actuator/health/canvass";

    private final StoredFolder folder;
    private final String nodes;

    @TempDir
    private Path files;

    OtherLibrariesIT(CanvassServer server) {
        folder = new StoredFolder(server);
        nodes = "canvass.nodes=" + server.url();
    }

    private void change(Running app, String text) {
        app.awaitApplied(folder.client.put(folder.prefix + "shop.yml", text).revision());
    }

    @Test
    void onlyItsOwnSettingsDisturbEureka() throws Exception {
        try (var servers = new OtherProject(files, NEWEST, CLOUD + "netflix-eureka-server:" + CLOUD_VERSION);
                var clients = new OtherProject(
                        files, NEWEST, BOOT + "webmvc", CLOUD + "netflix-eureka-client:" + CLOUD_VERSION)) {
            Running registry = servers.start("Registry", "canvass.enabled=false", "eureka.instance.hostname=127.0.0.1",
                    "eureka.client.register-with-eureka=false", "eureka.client.fetch-registry=false",
                    // A URL with its own host name keeps the server from looking for a peer.
                    "eureka.client.service-url.defaultZone=http://127.0.0.1:${server.port}/eureka/");
            folder.put("shop.yml", "shop.limit: 1");
            Running app = clients.start("Shop", folder.settings(nodes, "eureka.instance.instance-id=one",
                    "eureka.instance.hostname=127.0.0.1",
                    "eureka.client.service-url.defaultZone=" + registry.url() + "/eureka/"));
            registry.awaitAt("/eureka/apps/SHOP/one", "\"status\":\"UP\"");
            for (String text : List.of(
                    "logging.level.other: debug", "shop.limit: 2", "spring.cloud.loadbalancer.retry.enabled: false")) {
                change(app, text);
            }
            assertThat(app.log()).doesNotContain("current=DOWN", "Shutting down DiscoveryClient");

            change(app, "eureka.instance.metadata-map.color: purple");
            assertThat(app.log()).contains("current=DOWN");
            registry.awaitAt("/eureka/apps/SHOP/one", "purple", "\"status\":\"UP\"");
            assertThat(app.get(HEALTH)).contains("\"revision\"").doesNotContain("restart");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "pool=properties", "pool=details", "spring.cloud.refresh.extra-refreshable=com.zaxxer.hikari.HikariDataSource"})
    void aPoolGetsARotatedPassword(String setting) throws Exception {
        String file = "spring.datasource: {url: 'jdbc:h2:mem:shop;DB_CLOSE_DELAY=-1', username: shop, password: %s}";
        folder.put("shop.yml", file.replace("%s", "first"));
        try (var project = new OtherProject(files, NEWEST, BOOT + "webmvc", BOOT + "jdbc", "com.h2database:h2",
                "org.springframework.cloud:spring-cloud-starter:" + CLOUD_VERSION)) {
            Running app = project.start("Database", folder.settings(nodes, setting));
            assertThat(app.get("/rotate")).endsWith("\nrotated");
            change(app, file.replace("%s", "second"));
            assertThat(app.get("/connect")).endsWith("\nsecond 2");
            change(app, file.replace("%s", "second") + "\ncolor: green");
            assertThat(app.get("/connect")).endsWith("\nsecond 2");
        }
    }

    static Stream<Arguments> gateways() {
        return Stream.of(Arguments.of("3.5.16", "4.3.0"), Arguments.of(NEWEST, CLOUD_VERSION));
    }

    @ParameterizedTest
    @MethodSource("gateways")
    void gatewayLosesWhatIsDeletedAndAMistypedRouteShows(String boot, String cloud) throws Exception {
        String start = "spring.cloud.gateway.server.webflux.";
        String route = start + "routes: [{id: a, uri: 'no://op', predicates: [Path=/a], filters: [SetStatus=202]}]\n";
        folder.put("shop.yml", route + start + "default-filters: ['AddResponseHeader=Color, green']");
        try (var project = new OtherProject(files, boot, CLOUD + "gateway-server-webflux:" + cloud)) {
            Running app = project.start("Shop", folder.settings(nodes));
            app.awaitAt("/a", "202 Accepted", "Color=[green]");
            change(app, route);
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(app.get("/a")).contains("202 Accepted").doesNotContain("Color"));
            change(app, route.replace("Path=", "Paht="));
            app.awaitAt(HEALTH, "STALE", "Gateway cannot load its routes");
            change(app, "color: green");
            app.awaitAt("/a", "404 Not Found");
            app.awaitAt(HEALTH, "\"UP\"");
        }
    }

    @ParameterizedTest
    @MethodSource("gateways")
    void onlyTheRoutesOfGatewayNeedNoRestart(String boot, String cloud) throws Exception {
        String start = "spring.cloud.gateway.server.webflux.";
        String route = start + "routes: [{id: a, uri: 'no://op', predicates: [Path=/a], filters: [SetStatus=202]}]\n";
        String filter = start + "default-filters: ['AddResponseHeader=Color, green']\n";
        folder.put("shop.yml", route);
        try (var project = new OtherProject(files, boot, CLOUD + "gateway-server-webflux:" + cloud)) {
            Running app = project.start("Shop", folder.settings(nodes));
            change(app, route.replace("202", "201") + filter);
            app.awaitAt("/a", "201 Created", "Color=[green]");
            assertThat(app.get(HEALTH)).doesNotContain("restart");
            change(app, route + start + "httpclient.max-header-size: 64KB");
            app.awaitAt(HEALTH, "\"restart\":[\"" + start + "httpclient.max-header-size\"]");
            change(app, route.replace(start, "spring.cloud.gateway."));
            app.awaitAt(HEALTH, "\"restart\":[\"spring.cloud.gateway.routes[0]");
        }
    }

    @Test
    void theRoutesOfGatewayForServletsNeedNoRestart() throws Exception {
        String route = "spring.cloud.gateway.server.webmvc.routes:"
                + " [{id: a, uri: 'forward:/limit', predicates: [Path=/a]}]";
        folder.put("shop.yml", route);
        try (var project = new OtherProject(files, NEWEST, CLOUD + "gateway-server-webmvc:" + CLOUD_VERSION)) {
            Running app = project.start("Shop", folder.settings(nodes));
            change(app, route.replace("/a", "/b"));
            assertThat(app.get("/b")).contains("HTTP/1.1 200");
            assertThat(app.get(HEALTH)).contains("\"revision\"").doesNotContain("restart");
        }
    }

    /** Gateway brings Spring Cloud's health indicators for discovery. */
    @ParameterizedTest
    @MethodSource("gateways")
    void anOutageOfTheStoreTakesNoApplicationOutOfService(String boot, String cloud) throws Exception {
        folder.put("shop.yml", "shop.limit: 1");
        try (var project = new OtherProject(files, boot, CLOUD + "gateway-server-webflux:" + cloud);
                Relay store = Relay.to(nodes.substring(nodes.indexOf('=') + 1))) {
            String[] settings = folder.settings("canvass.nodes=" + store.url(), "canvass.config.fallback-dir=" + files,
                    "canvass.discovery.enabled=true", "canvass.timeout=5s", "canvass.health.timeout=500ms");
            Running running = project.start("Shop", settings);
            running.awaitAt(HEALTH, "\"UP\"");
            store.refuse();
            List<Running> apps = List.of(running, project.start("Shop", settings));
            for (Running app : apps) {
                assertThat(app.get("/actuator/health")).doesNotContain("DOWN")
                        .contains("200 OK", "\"STALE\"", "\"error\"", "\"discoveryClient\"");
                app.awaitAt("/actuator/metrics/canvass.config.stale", "\"value\":1.0");
            }
            store.heal();
            apps.forEach(app -> app.awaitAt(HEALTH, "\"UP\""));
        }
    }

    @Test
    void theManualsSettingsMakeAStaleApplicationUnavailable() throws Exception {
        Stream<String> settings = Files.readAllLines(Path.of("../docs/java/spring-boot.md")).stream()
                .filter(line -> line.startsWith("management.endpoint.health.status."));
        try (var project = new OtherProject(files, NEWEST, BOOT + "webmvc");
                Relay store = Relay.to(nodes.substring(nodes.indexOf('=') + 1))) {
            Running app = project.start("Shop", Stream.concat(settings,
                    Stream.of("canvass.nodes=" + store.url(), "canvass.health.timeout=500ms")).toArray(String[]::new));
            app.awaitAt("/actuator/health", "HTTP/1.1 200");
            store.refuse();
            app.awaitAt("/actuator/health", "HTTP/1.1 503");
        }
    }

    static Stream<String> supported() {
        return Stream.of("3.3.13", NEWEST);
    }

    @ParameterizedTest
    @MethodSource("supported")
    void anApplicationFollowsRefusesAndRestarts(String boot) throws Exception {
        folder.put("shop.yml", "shop.limit: 1");
        try (var project = new OtherProject(files, boot, BOOT + "web")) {
            String[] settings = folder.settings(nodes, "canvass.config.fallback-dir=" + files);
            Running app = project.start("Shop", settings);
            app.awaitAt(HEALTH, "\"UP\"");
            app.awaitAt("/actuator/metrics/canvass.config.stale", "\"value\":0.0");
            long applied = folder.client.put(folder.prefix + "shop.yml", "shop.limit: 2").revision();
            app.awaitAt(HEALTH, "\"revision\":" + applied);
            long refused = folder.client.put(folder.prefix + "shop.yml", "shop.limit: 7o").revision();
            app.awaitAt(HEALTH, "\"refusedRevision\":" + refused);
            app.awaitAt("/actuator/metrics/canvass.config.revision", "\"value\":" + applied + ".0");
            for (Running each : List.of(app, project.start("Shop", settings))) {
                each.awaitAt(HEALTH, "STALE", "shop.limit");
                each.awaitAt("/actuator/metrics/canvass.config.stale", "\"value\":1.0");
                assertThat(each.get("/limit")).endsWith("\n2");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("supported")
    void aTrialStartGivesItsVerdict(String boot) throws Exception {
        Path config = Files.createDirectories(files.resolve("config"));
        String[] settings = folder.settings("canvass.trial=" + config + "=" + folder.prefix);
        try (var project = new OtherProject(files, boot, BOOT + "web")) {
            Files.writeString(config.resolve("shop.yml"), "shop.limit: 1");
            assertThat(project.start("Shop", settings).log()).contains("The trial start passed.");
            Files.writeString(config.resolve("shop.yml"), "shop.limit: 7o");
            assertThat(project.start("Shop", settings).log()).contains("The trial start failed.", "bind shop.limit");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.7.18", "3.2.12"})
    void anOlderBootIsRefusedByName(String boot) throws Exception {
        try (var project = new OtherProject(files, boot, BOOT + "web")) {
            assertThat(project.start("Shop", folder.settings(nodes)).log())
                    .contains("needs Spring Boot 3.3 or newer, but this application has " + boot);
        }
    }
}
