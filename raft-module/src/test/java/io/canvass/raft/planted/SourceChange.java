package io.canvass.raft.planted;

import java.util.List;

/**
 * A fault's changes to one source file.
 *
 * @param file the path relative to the module
 * @param replacements applied in order
 */
record SourceChange(String file, List<Replacement> replacements) {
    /** Replaces whole lines. {@code was} must occur exactly once in the file. */
    record Replacement(String was, String is) {}

    SourceChange {
        replacements = List.copyOf(replacements);
    }

    /** @throws PlantedFaultException if the change no longer matches the source */
    String applyTo(String source) {
        String changed = source;
        for (Replacement replacement : replacements) {
            int at = changed.indexOf(replacement.was());
            if (at < 0 || changed.indexOf(replacement.was(), at + 1) >= 0) {
                throw new PlantedFaultException((at < 0 ? "Nowhere" : "More than once") + " in " + file + ":\n"
                        + replacement.was() + "Update the fault to match the current source");
            }
            changed = changed.substring(0, at) + replacement.is()
                    + changed.substring(at + replacement.was().length());
        }
        return changed;
    }
}
