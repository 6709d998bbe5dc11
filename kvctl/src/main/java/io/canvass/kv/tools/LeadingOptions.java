package io.canvass.kv.tools;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import picocli.CommandLine;

/** Lets the shared options stand before the command, as in {@code kvctl --url URL get KEY}, by moving them behind it. */
final class LeadingOptions {
    private static final Set<String> WITH_VALUE = Set.of("--url", "--context", "--ca", "--cert", "--key", "--token-file", "--timeout");

    private LeadingOptions() {}

    static boolean isOne(String word) {
        int equals = word.indexOf('=');
        return word.equals("--json") || WITH_VALUE.contains(equals < 0 ? word : word.substring(0, equals));
    }

    /** The first word after the options; empty if there is none. */
    static String command(List<String> words) {
        int at = skip(words, 0);
        return at < words.size() ? words.get(at) : "";
    }

    static String[] moved(CommandLine root, List<String> words) {
        List<String> moved = new ArrayList<>(words);
        CommandLine command = root;
        for (int depth = 0; command != null; depth++) {
            int at = skip(moved, depth);
            command = at < moved.size() ? command.getSubcommands().get(moved.get(at)) : null;
            // An unknown command comes first too, so that the error names it.
            if (command != null || (depth == 0 && at < moved.size())) {
                moved.add(depth, moved.remove(at));
            }
        }
        return moved.toArray(String[]::new);
    }

    private static int skip(List<String> words, int from) {
        int at = from;
        while (at < words.size() && isOne(words.get(at))) {
            at += WITH_VALUE.contains(words.get(at)) ? 2 : 1;
        }
        return at;
    }
}
