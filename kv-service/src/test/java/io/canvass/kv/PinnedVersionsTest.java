package io.canvass.kv;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringBootVersion;
import org.springframework.util.xml.DomUtils;
import org.w3c.dom.Element;
import org.xml.sax.SAXException;

import static org.assertj.core.api.Assertions.assertThat;

/** A version in one of our POMs wins over Spring Boot's, so an old one would silently undo a security patch. */
class PinnedVersionsTest {
    private static final Pattern PROPERTY = Pattern.compile("\\$\\{([^}]+)}");
    private static final String BOOT = "spring-boot-dependencies";

    private final Path repository;
    private final Map<String, String> boots;

    PinnedVersionsTest() throws URISyntaxException {
        Path jar = Path.of(SpringBootVersion.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        // The jar is in org/springframework/boot/spring-boot/VERSION.
        repository = jar.resolve("../../../../../..").normalize();
        boots = versions(inRepository("org.springframework.boot", BOOT, SpringBootVersion.getVersion()));
    }

    @Test
    void noModuleHoldsALibraryBelowSpringBootsVersion() {
        Path root = Path.of("..");
        List<Path> poms = Stream.concat(Stream.of(""), children(read(root.resolve("pom.xml")), "modules")
                        .map(Element::getTextContent))
                .map(module -> root.resolve(module).resolve("pom.xml"))
                .toList();

        assertThat(poms).contains(root.resolve("kv-service/pom.xml"));
        for (Path pom : poms) {
            assertThat(belowBoot(pom)).as("Delete or raise these versions in %s", pom).isEmpty();
        }
    }

    /** Spring Boot names Tomcat's version itself, and imports Netty's. */
    @ParameterizedTest
    @CsvSource({
        "org.apache.tomcat.embed, tomcat-embed-core, 11.0.9, 1",
        "org.apache.tomcat.embed, tomcat-embed-core, 100.0.0, 0",
        "io.netty, netty-codec-http2, 4.2.9.Final, 1", "org.example, unknown, 1.0, 0"
    })
    void onlyAnOlderVersionIsFound(String group, String name, String version, int found, @TempDir Path folder)
            throws IOException {
        Path pom = Files.writeString(folder.resolve("pom.xml"), """
                <project><properties><pin>%s</pin></properties><dependencies><dependency>
                <groupId>%s</groupId><artifactId>%s</artifactId><version>${pin}</version>
                </dependency></dependencies></project>""".formatted(version, group, name));

        assertThat(belowBoot(pom)).hasSize(found);
    }

    private List<String> belowBoot(Path pom) {
        return versions(pom).entrySet().stream()
                .filter(pin -> boots.containsKey(pin.getKey()))
                .filter(pin -> Version.parse(pin.getValue()).compareTo(Version.parse(boots.get(pin.getKey()))) < 0)
                .map(pin -> pin.getKey() + " " + pin.getValue() + ", where Spring Boot has " + boots.get(pin.getKey()))
                .toList();
    }

    /** The versions that a POM names, with those of the BOMs that it imports, except Spring Boot's. */
    private Map<String, String> versions(Path pom) {
        Element project = read(pom);
        Map<String, String> properties = properties(project);
        Map<String, String> named = new HashMap<>();
        Map<String, String> imported = new HashMap<>();
        Stream.concat(children(project, "dependencyManagement").flatMap(PinnedVersionsTest::children),
                        children(project, "dependencies"))
                .forEach(dependency -> {
                    String group = expand(text(dependency, "groupId"), properties);
                    String name = expand(text(dependency, "artifactId"), properties);
                    String version = expand(text(dependency, "version"), properties);
                    if (version.isEmpty() || name.equals(BOOT) || group.equals("io.canvass")) {
                        return;
                    }
                    if (text(dependency, "scope").equals("import")) {
                        versions(inRepository(group, name, version)).forEach(imported::putIfAbsent);
                    } else {
                        named.put(group + ":" + name, version);
                    }
                });
        imported.putAll(named);
        return imported;
    }

    private Map<String, String> properties(Element project) {
        Map<String, String> properties = new HashMap<>();
        for (Element parent : DomUtils.getChildElementsByTagName(project, "parent")) {
            Path file = text(parent, "artifactId").equals("canvass-parent")
                    ? Path.of("../pom.xml")
                    : inRepository(text(parent, "groupId"), text(parent, "artifactId"), text(parent, "version"));
            properties.putAll(properties(read(file)));
        }
        Stream.of("groupId", "version")
                .filter(name -> !text(project, name).isEmpty())
                .forEach(name -> properties.put("project." + name, text(project, name)));
        children(project, "properties").forEach(each -> properties.put(each.getTagName(), each.getTextContent()));
        return properties;
    }

    private static String expand(String text, Map<String, String> properties) {
        return PROPERTY.matcher(text).replaceAll(found -> {
            String value = properties.get(found.group(1));
            return Matcher.quoteReplacement(value == null ? found.group() : expand(value, properties));
        });
    }

    private Path inRepository(String group, String name, String version) {
        return repository.resolve(group.replace('.', '/'), name, version, name + "-" + version + ".pom");
    }

    private static Stream<Element> children(Element parent, String list) {
        return DomUtils.getChildElementsByTagName(parent, list).stream().flatMap(PinnedVersionsTest::children);
    }

    private static Stream<Element> children(Element parent) {
        return DomUtils.getChildElements(parent).stream();
    }

    private static String text(Element parent, String name) {
        return Objects.requireNonNullElse(DomUtils.getChildElementValueByTagName(parent, name), "").strip();
    }

    private static Element read(Path pom) {
        try {
            return DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(pom.toFile()).getDocumentElement();
        } catch (IOException | ParserConfigurationException | SAXException e) {
            throw new IllegalStateException("Cannot read " + pom, e);
        }
    }
}
