package io.canvass.raft.planted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An injected fault, parsed from its file.
 *
 * @param name the file name without its extension
 * @param title a short description of the bug
 * @param why why a careful engineer might make this mistake
 * @param changes one per changed source file
 * @param caughtBy the quick checks that must each catch it
 * @param notFor the keywords of checks that never reach the changed code
 */
public record Fault(
        String name,
        String title,
        String why,
        List<SourceChange> changes,
        List<QuickCheck> caughtBy,
        Set<String> notFor) {
    static final Path FOLDER = Path.of("src/test/resources/planted");
    static final String ENDING = ".fault";

    public Fault {
        changes = List.copyOf(changes);
        caughtBy = List.copyOf(caughtBy);
        notFor = Set.copyOf(notFor);
    }

    /** All faults, sorted by name. */
    public static List<Fault> all() {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.filter(file -> file.getFileName().toString().endsWith(ENDING))
                    .sorted()
                    .map(Fault::read)
                    .toList();
        } catch (IOException e) {
            throw new PlantedFaultException("The folder " + FOLDER + " cannot be read", e);
        }
    }

    /** @param name the file name without its extension */
    public static Fault named(String name) {
        return read(FOLDER.resolve(name + ENDING));
    }

    /** Reads a fault file from any directory. */
    public static Fault read(Path file) {
        String fileName = file.getFileName().toString();
        String name = fileName.substring(0, fileName.length() - ENDING.length());
        try {
            return FaultFile.parse(name, Files.readAllLines(file));
        } catch (IOException e) {
            throw new PlantedFaultException(file + " cannot be read", e);
        }
    }

    /**
     * Compiles the fault and runs its quick checks.
     *
     * @return the finding of each check; empty if the check missed the fault
     */
    public Map<String, Optional<String>> found() {
        Variant variant = Variant.of(this);
        Map<String, Optional<String>> found = new LinkedHashMap<>();
        for (QuickCheck check : caughtBy) {
            Finding finding = check.run(variant);
            found.put(check.toString(), finding.caught() ? Optional.of(finding.words()) : Optional.empty());
        }
        return found;
    }

    /** The changed package, such as {@code core}. Its unit tests should catch the fault. */
    String changedPackage() {
        String file = changes.getFirst().file();
        String folder = file.substring(0, file.lastIndexOf('/'));
        return folder.substring(folder.lastIndexOf('/') + 1);
    }

    @Override
    public String toString() {
        return name;
    }
}
