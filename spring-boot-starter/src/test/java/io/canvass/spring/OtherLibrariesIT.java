package io.canvass.spring;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import io.canvass.spring.OtherProject.Running;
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
    @ValueSource(strings = {"2.7.18", "3.2.12"})
    void anOlderBootIsRefusedByName(String boot) throws Exception {
        try (var project = new OtherProject(files, boot, BOOT + "web")) {
            assertThat(project.start("Shop", folder.settings(nodes)).log())
                    .contains("needs Spring Boot 3.3 or newer, but this application has " + boot);
        }
    }
}
