package io.canvass.packaging;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;

import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** A library's POM in Maven's local repository. */
final class Pom {
    /** REPOSITORY/GROUP/ARTIFACT/VERSION. A POM itself may have properties in place of the last two. */
    private final Path folder;

    private final Element project;

    /** @param folder where the library's jar is */
    Pom(Path folder) throws IOException {
        this.folder = folder;
        Path file = folder.resolve(artifact() + "-" + version() + ".pom");
        try {
            DocumentBuilderFactory parsers = DocumentBuilderFactory.newInstance();
            parsers.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            project = parsers.newDocumentBuilder().parse(file.toFile()).getDocumentElement();
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException(file + " is not a valid POM", e);
        }
    }

    String group() {
        List<String> own = texts("groupId");
        return (own.isEmpty() ? texts("parent", "groupId") : own).get(0);
    }

    String artifact() {
        return folder.getName(folder.getNameCount() - 2).toString();
    }

    String version() {
        return folder.getName(folder.getNameCount() - 1).toString();
    }

    /** The names of the licences from which a user may choose. */
    List<String> licenses() throws IOException {
        List<String> own = texts("licenses", "license", "name");
        if (!own.isEmpty() || texts("parent").isEmpty()) {
            return own;
        }
        Path repository = folder.resolve("../".repeat(2 + group().split("\\.", -1).length)).normalize();
        Path parent = repository
                .resolve(texts("parent", "groupId").get(0).replace('.', '/'))
                .resolve(texts("parent", "artifactId").get(0))
                .resolve(texts("parent", "version").get(0));
        return new Pom(parent).licenses();
    }

    private List<String> texts(String... path) {
        List<Element> found = List.of(project);
        for (String name : path) {
            found = found.stream().flatMap(parent -> children(parent, name).stream()).toList();
        }
        return found.stream().map(element -> element.getTextContent().strip()).toList();
    }

    private static List<Element> children(Element parent, String name) {
        NodeList nodes = parent.getChildNodes();
        return IntStream.range(0, nodes.getLength())
                .mapToObj(nodes::item)
                .filter(node -> node.getNodeName().equals(name))
                .map(Element.class::cast)
                .toList();
    }
}
