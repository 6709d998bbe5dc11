package io.canvass.kv.tools.folder;

import java.util.ArrayList;
import java.util.List;

import io.canvass.kv.syntax.FileText;
import io.canvass.kv.syntax.FileText.Format;
import io.canvass.kv.tools.cli.Arguments;
import io.canvass.kv.tools.cli.Printable;

/** Shows the lines that differ between two versions of a file. It shows no others, because they may hold secrets. */
final class LineDiff {
    /** A larger change is shown as one block, without a search for the lines that stayed. */
    private static final long MAX_TABLE_CELLS = 4 << 20;

    private LineDiff() {}

    /** The lines to print, without characters that a terminal would act on. */
    static List<String> of(String key, byte[] before, byte[] after) {
        String old = FileText.decode(Format.of(key), before);
        String next = FileText.decode(Format.of(key), after);
        if ((old + next).chars().anyMatch(c -> c == 0 || c == Arguments.REPLACEMENT)) {
            return List.of("(binary, " + after.length + " bytes)");
        }
        List<String> from = old.lines().toList();
        List<String> to = next.lines().toList();
        if (from.equals(to)) {
            return before.length == 0 ? List.of() : List.of("(only the encoding or the line ends differ)");
        }
        return compare(from, to).stream().map(Printable::text).toList();
    }

    /** Keeps a longest common subsequence, and lists the other lines with their numbers. */
    private static List<String> compare(List<String> from, List<String> to) {
        int start = 0;
        int fromEnd = from.size();
        int toEnd = to.size();
        while (start < fromEnd && start < toEnd && from.get(start).equals(to.get(start))) {
            start++;
        }
        while (start < fromEnd && start < toEnd && from.get(fromEnd - 1).equals(to.get(toEnd - 1))) {
            fromEnd--;
            toEnd--;
        }
        int[][] common = commonLengths(from.subList(start, fromEnd), to.subList(start, toEnd));
        List<String> lines = new ArrayList<>();
        int i = start;
        int j = start;
        while (i < fromEnd || j < toEnd) {
            boolean choice = i < fromEnd && j < toEnd && common.length > 0;
            if (choice && from.get(i).equals(to.get(j))) {
                i++;
                j++;
            } else if (choice ? common[i - start + 1][j - start] >= common[i - start][j - start + 1] : i < fromEnd) {
                lines.add("-" + (i + 1) + ": " + from.get(i));
                i++;
            } else {
                lines.add("+" + (j + 1) + ": " + to.get(j));
                j++;
            }
        }
        return lines;
    }

    /** The length of the longest common subsequence for each pair of suffixes. Empty if there are too many pairs. */
    private static int[][] commonLengths(List<String> from, List<String> to) {
        if ((from.size() + 1L) * (to.size() + 1L) > MAX_TABLE_CELLS) {
            return new int[0][];
        }
        int[][] common = new int[from.size() + 1][to.size() + 1];
        for (int i = from.size() - 1; i >= 0; i--) {
            for (int j = to.size() - 1; j >= 0; j--) {
                common[i][j] = from.get(i).equals(to.get(j))
                        ? common[i + 1][j + 1] + 1
                        : Math.max(common[i + 1][j], common[i][j + 1]);
            }
        }
        return common;
    }
}
