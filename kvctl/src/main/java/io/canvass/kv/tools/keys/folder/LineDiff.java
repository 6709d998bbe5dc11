package io.canvass.kv.tools.keys.folder;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.node.support.syntax.FileText;
import io.canvass.kv.tools.cli.Printable;

/** Shows the lines that differ between two versions of a file. It shows no others, because they may hold secrets. */
final class LineDiff {
    /** A larger change is shown as one block, without a search for the lines that stayed. */
    private static final long MAX_TABLE_CELLS = 4 << 20;

    private LineDiff() {}

    /** The lines to print, without characters that a terminal would act on. */
    static List<String> of(byte[] before, byte[] after) {
        Optional<String> old = FileText.decode(before);
        Optional<String> next = FileText.decode(after);
        if (old.isEmpty() || next.isEmpty()) {
            return List.of("(binary, " + after.length + " bytes)");
        }
        List<String> from = old.get().lines().toList();
        List<String> to = next.get().lines().toList();
        if (from.equals(to)) {
            return before.length == 0 ? List.of() : List.of("(only the encoding or the line ends differ)");
        }
        return compare(from, to).stream().map(Printable::text).toList();
    }

    /** Keeps a longest common subsequence, and lists the other lines with their numbers. */
    private static List<String> compare(List<String> from, List<String> to) {
        int start = Arrays.mismatch(from.toArray(), to.toArray());
        int fromEnd = from.size();
        int toEnd = to.size();
        while (start < fromEnd && start < toEnd && from.get(fromEnd - 1).equals(to.get(toEnd - 1))) {
            fromEnd--;
            toEnd--;
        }
        boolean search = (fromEnd - start + 1L) * (toEnd - start + 1L) <= MAX_TABLE_CELLS;
        // The length of that subsequence, by the numbers of lines that are left on each side.
        int[][] common = new int[search ? fromEnd - start + 1 : 0][toEnd - start + 1];
        for (int i = 1; i < common.length; i++) {
            for (int j = 1; j < common[i].length; j++) {
                common[i][j] = from.get(fromEnd - i).equals(to.get(toEnd - j))
                        ? common[i - 1][j - 1] + 1 : Math.max(common[i - 1][j], common[i][j - 1]);
            }
        }
        List<String> lines = new ArrayList<>();
        for (int i = fromEnd - start, j = toEnd - start; i > 0 || j > 0; ) {
            boolean choice = search && i > 0 && j > 0;
            if (choice && from.get(fromEnd - i).equals(to.get(toEnd - j))) {
                i--;
                j--;
            } else if (choice ? common[i - 1][j] >= common[i][j - 1] : i > 0) {
                lines.add("-" + (fromEnd - i + 1) + ": " + from.get(fromEnd - i--));
            } else {
                lines.add("+" + (toEnd - j + 1) + ": " + to.get(toEnd - j--));
            }
        }
        return lines;
    }
}
