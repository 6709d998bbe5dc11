package io.canvass.spring.config;

import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The name of a property.
 *
 * @param letters equal for all spellings of a name, also for that of an environment variable
 * @param ends the positions in the letters at which an element may end
 */
record Name(String text, String letters, BitSet ends) {
    /** A proposal can have a name with thousands of elements. */
    private static final int MAX_DEPTH = 32;

    static Name of(String text) {
        StringBuilder letters = new StringBuilder();
        BitSet ends = new BitSet();
        ("." + text + ".").toLowerCase(Locale.ROOT).chars().forEach(c -> {
            if (c < 128 && Character.isLetterOrDigit(c)) {
                letters.append((char) c);
            } else if (c != '-') {
                ends.set(letters.length());
            }
        });
        return new Name(text, letters.toString(), ends);
    }

    static Set<String> lettersOf(Collection<String> names) {
        return names.stream().map(name -> of(name).letters()).collect(Collectors.toCollection(HashSet::new));
    }

    /** Whether these letters are those of this name or of a parent. */
    boolean isUnder(String prefix) {
        return letters.startsWith(prefix) && ends.get(prefix.length());
    }

    boolean isUnder(Set<String> prefixes) {
        return prefixes.contains(letters)
                || ends.stream().limit(MAX_DEPTH).anyMatch(end -> prefixes.contains(letters.substring(0, end)));
    }

    /** Whether the starter itself checks and applies this property. */
    boolean isStarters() {
        return isUnder(Set.of("logginglevel", "logginggroup", "springconfig"));
    }
}
