package io.canvass.spring.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The order, the bounds and the limits of the imports of stored files, without a store. */
class NeighboursTest {
    private static final String IMPORT = "spring.config.import: ";

    private final Set<String> read = new HashSet<>();

    private static ConfigurableEnvironment load(Map<String, Object> settings) {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment.getPropertySources().addFirst(new MapPropertySource("settings", settings));
        ConfigDataEnvironmentPostProcessor.applyTo(environment);
        return environment;
    }

    private static Imports imports(String location, String profiles) {
        return ImportListener.read(load(Map.of(
                "spring.config.location", location.replace("@", "optional:canvass:config/"), "encrypt.key", "key",
                "spring.application.name", "shop", "spring.profiles.active", profiles)))
                .orElseThrow();
    }

    private List<Document> parse(Imports imports, Map<String, String> files) {
        Function<Location, Map<String, String>> store = file -> {
            read.add(file.key());
            String text = files.get(file.key().replaceFirst("^config/", ""));
            return text == null ? Map.of() : Map.of(file.key(), text);
        };
        Snapshot own = new Snapshot(
                Optional.empty(), imports.locations().stream().collect(Collectors.toMap(file -> file, store)));
        imports.publish(imports.parse(imports.neighbours().complete(imports.entries(), own, store)));
        return Content.ranked(imports.order(), imports.visible());
    }

    private List<Document> parse(Map<String, String> files) {
        return parse(imports("@*", "prod"), files);
    }

    /** Config Server gives Spring Boot these same names and locations. */
    @ParameterizedTest
    @ValueSource(strings = {"@*", "@*;@sub/*", "@shop.yml", "@sub/*,@*"})
    @Tag("full")
    void randomRepositoriesHaveTheOrderThatSpringBootGivesThem(String location, @TempDir Path top) throws IOException {
        LoggingSystem.get(getClass().getClassLoader()).setLogLevel(null, LogLevel.WARN);
        String cipher = "{cipher}" + new EncryptorFactory().create("key").encrypt("secret");
        for (int seed = 0; seed < Integer.getInteger("config.cases", 15); seed++) {
            RandomRepository repository = new RandomRepository(seed, List.of(cipher));
            Imports imports = imports(location, repository.profiles);
            for (int change = 0; change < 2; change++) {
                Path disk = Files.createTempDirectory(top, "files");
                Files.createDirectory(disk.resolve("sub"));
                for (Map.Entry<String, String> file : repository.files.entrySet()) {
                    Files.writeString(disk.resolve(file.getKey()), file.getValue());
                }
                List<Object> expected = load(Map.of(
                        "spring.config.location", location.replace("*", "").replace("@", "file:" + disk + "/"),
                        "spring.config.name", "application,shop", "spring.profiles.active", repository.profiles))
                        .getPropertySources().stream()
                        .flatMap(source -> Stream.ofNullable(source.getProperty("document"))).toList();
                assertThat(parse(imports, repository.files)).as("seed %d: %s", seed, repository.files)
                        .allMatch(document -> document.encrypted().isEmpty())
                        .map(document -> document.value("document")).isEqualTo(expected);
                repository.change();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"../other.yml", "sub/../../other.yml", "../config-2/a.yml", "../../config/a.yml", "../",
        "/a.yml", "file:a.yml", "classpath:a.yml", "configtree:sub/", "canvass:other/", "canvass-documents", "*/a.yml",
        "..\\a.yml", "a.xml", "unknown://user:hunter2@host/a.yml"})
    void anImportStaysInsideTheFolder(String entry) {
        assertThatThrownBy(() -> parse(Map.of("shop.yml", IMPORT + "'" + entry + "'")))
                .hasMessageContainingAll("config/shop.yml", "inside the imported folder")
                .hasMessageNotContaining("hunter2");
        Imports imports = imports("@*", "prod");
        assertThat(parse(imports, Map.of("shop.yml", IMPORT + "'optional:" + entry + "'"))).hasSize(1);
        assertThat(imports.warnings()).singleElement().asString().contains("ignores this import");
        assertThat(read).hasSameSizeAs(imports.locations());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {IMPORT + "gone.yml|imports gone.yml, which was not found",
        IMPORT + "gone/|imports gone/, which", "a: [|is malformed", "spring.config.activate.on-profile: a)|invalid"})
    void aMistakeIsNamedWithItsFile(String text, String reason) {
        assertThatThrownBy(() -> parse(Map.of("shop.yml", IMPORT + "db.yml", "db.yml", text)))
                .hasMessageStartingWith("canvass:config/db.yml").hasMessageContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(strings = {"spring.profiles.include", "spring.profiles.active", "spring.profiles.group.all",
        "spring.main.cloudPlatform", "spring.config.name", "spring.config.activate.on-profiles"})
    void aPropertyThatCannotTakeEffectIsRefusedUnlessItsDocumentIsInactive(String name) {
        String text = name + ": hunter2\n";
        assertThatThrownBy(() -> parse(Map.of("shop.yml", text))).hasMessageContainingAll(name, "local file");
        assertThatThrownBy(() -> parse(Map.of("shop.yml", IMPORT + "db.yml", "db.yml", text)))
                .hasMessageStartingWith("canvass:config/db.yml").hasMessageContaining(name)
                .hasMessageNotContaining("hunter2");
        assertThat(parse(Map.of("shop.yml", "a: 1\n---\n" + text + "spring.config.activate.on-profile: dev")))
                .hasSize(1);
    }

    @Test
    void aPathCanHavePlaceholdersAndAHint() {
        String text = "kind: db\n" + IMPORT
                + "${spring.application.name}/${spring.profiles.active}/${kind}[.yml]";
        assertThat(parse(Map.of("shop-prod.yml", text, "shop/prod/db", "a: 1", "shop/prod/db-eu", "a: 2"))).hasSize(2);
    }

    @Test
    @Tag("full")
    void theLimitsAre256FilesAnd1000Documents() {
        Map<String, String> chain = new HashMap<>(Map.of("shop.yml", IMPORT + "1.yml", "128.yml", "a: 1"));
        IntStream.range(1, 128).forEach(i -> chain.put(i + ".yml", IMPORT + (i + 1) + ".yml"));
        assertThat(parse(chain)).hasSize(129);
        chain.put("128.yml", IMPORT + "optional:1-prod.yml");
        assertThatThrownBy(() -> parse(chain)).hasMessageContaining("more than 256 files");

        chain.put("1.yml", "---\na: 1\n".repeat(1000));
        assertThat(parse(chain)).hasSize(1001);
        chain.put("1-prod.yml", "a: 2");
        assertThatThrownBy(() -> parse(chain)).hasMessageContaining("more than 1000 documents");
    }
}
