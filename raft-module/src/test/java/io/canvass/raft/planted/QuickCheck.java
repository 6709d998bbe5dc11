package io.canvass.raft.planted;

import java.util.List;

/**
 * A short check, such as {@code test core.FourLocksTest}, {@code script 43-reads} or {@code seeds 30}.
 *
 * @param word the keyword of a {@link Check}
 * @param what the test, the script or the number of seeds; {@code runs} also takes an optional first seed
 */
record QuickCheck(String word, List<String> what) {
    static QuickCheck parse(String text) {
        List<String> words = List.of(text.split(" ", -1));
        if (words.size() < 2) {
            throw new PlantedFaultException("'" + text + "' is not a valid check: expected a kind and its arguments");
        }
        Check.named(words.getFirst());
        return new QuickCheck(words.getFirst(), words.subList(1, words.size()));
    }

    Finding run(Variant variant) {
        Check check = Check.named(word);
        return check.run(variant, what);
    }

    @Override
    public String toString() {
        return word + " " + String.join(" ", what);
    }
}
