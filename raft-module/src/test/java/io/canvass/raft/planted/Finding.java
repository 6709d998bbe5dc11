package io.canvass.raft.planted;

import java.util.List;

/**
 * The result of a check on a variant.
 *
 * @param words the first failure and the number of failures, or, if the check caught nothing, what it tried
 */
public record Finding(boolean caught, String words) {
    private static final String CAUGHT = "caught";
    private static final String MISSED = "missed";

    public static Finding caught(String words) {
        return new Finding(true, words);
    }

    public static Finding missed(String words) {
        return new Finding(false, words);
    }

    /** Encodes the finding as strings, because a variant shares no project classes with its caller. */
    public List<String> lines() {
        return List.of(caught ? CAUGHT : MISSED, words);
    }

    static Finding of(List<String> lines) {
        return switch (lines.getFirst()) {
            case CAUGHT -> caught(lines.get(1));
            case MISSED -> missed(lines.get(1));
            default -> throw new PlantedFaultException("Neither caught nor missed: " + lines);
        };
    }
}
