package io.canvass.kv.tools.folder;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.canvass.kv.tools.cli.Arguments;
import io.canvass.kv.tools.cli.Printable;
import io.canvass.kv.tools.folder.FileText.Format;

/** Shows the lines that differ between two versions of a file. It shows no others, because they may hold secrets. */
final class LineDiff {
    private static final int MAX_LINES = 100;
    private static final int MAX_LINE_CHARS = 1000;
    /** A larger change is shown as one block, without a search for the lines that stayed. */
    private static final long MAX_TABLE_CELLS = 4 << 20;
    private static final String HIDDEN = "(hidden)";
    private static final Pattern SECRET = Pattern.compile("(?i)passw|passphrase|(?<![a-z])pass\\b|pwd|secret|token"
            + "|credential|authorization|key\\b|\\bid_(rsa|ecdsa|ed25519)|://[^/\\s@]*+@");
    private static final Pattern NAME = Pattern.compile("[\\s-]*+\"?[\\w.\\[\\]-]{1,200}+\"?\\s*+[:=]");

    /** How much of a file's content is shown. */
    enum Detail { MASKED, FULL, NONE }

    private LineDiff() {}

    /** The lines to print, without characters that a terminal would act on. */
    static List<String> of(String key, byte[] before, byte[] after, Detail detail) {
        if (detail == Detail.NONE) {
            return List.of();
        }
        String old = FileText.decode(Format.of(key), before);
        String next = FileText.decode(Format.of(key), after);
        if (isBinary(old) || isBinary(next)) {
            return List.of("(binary, " + after.length + " bytes)");
        }
        List<String> from = old.lines().toList();
        List<String> to = next.lines().toList();
        if (from.equals(to)) {
            return before.length == 0 ? List.of() : List.of("(only the encoding or the line ends differ)");
        }
        if (detail == Detail.FULL) {
            return compare(from, to, from, to).stream().map(Printable::text).toList();
        }
        if (SECRET.matcher(key).find() || old.contains("PRIVATE KEY") || next.contains("PRIVATE KEY")) {
            return List.of(HIDDEN);
        }
        return shortened(compare(from, to, masked(from), masked(to)));
    }

    private static boolean isBinary(String text) {
        return text.indexOf('\0') >= 0 || text.indexOf(Arguments.REPLACEMENT) >= 0;
    }

    /** Hides the value of each line that looks like a secret, and the lines that continue it or are nested in it. */
    private static List<String> masked(List<String> lines) {
        List<String> shown = new ArrayList<>();
        int secretIndent = Integer.MAX_VALUE;
        boolean continued = false;
        for (String line : lines) {
            int indent = line.length() - line.stripLeading().length();
            // YAML need not indent the elements of a list.
            boolean nested = indent > secretIndent || (indent == secretIndent && line.startsWith("- ", indent));
            if (line.isBlank()) {
                shown.add(line);
            } else if (nested || continued) {
                shown.add(line.substring(0, indent) + HIDDEN);
                continued = line.endsWith("\\");
            } else if (SECRET.matcher(line).find()) {
                Matcher name = NAME.matcher(line);
                shown.add((name.lookingAt() ? name.group() + " " : "") + HIDDEN);
                secretIndent = indent;
                continued = line.endsWith("\\");
            } else {
                shown.add(line);
                secretIndent = line.startsWith("#", indent) ? secretIndent : Integer.MAX_VALUE;
            }
        }
        return shown;
    }

    /** Keeps a longest common subsequence, and lists the other lines with their numbers. */
    private static List<String> compare(
            List<String> from, List<String> to, List<String> shownFrom, List<String> shownTo) {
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
                lines.add("-" + (i + 1) + ": " + shownFrom.get(i));
                i++;
            } else {
                lines.add("+" + (j + 1) + ": " + shownTo.get(j));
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

    private static List<String> shortened(List<String> lines) {
        List<String> shown = new ArrayList<>();
        for (String line : lines.subList(0, Math.min(MAX_LINES, lines.size()))) {
            String cut = line.length() > MAX_LINE_CHARS ? line.substring(0, MAX_LINE_CHARS) + "..." : line;
            shown.add(Printable.text(cut));
        }
        if (lines.size() > MAX_LINES) {
            shown.add("... and " + (lines.size() - MAX_LINES) + " more lines");
        }
        return shown;
    }
}
