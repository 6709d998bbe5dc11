package io.canvass.kv.e2e.benchmark;

import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

import com.google.errorprone.annotations.FormatMethod;

/** Draws a bar for each row on a logarithmic scale: to the right if Canvass is ahead, with a line for the range of the pairs. */
final class Chart {
    private static final int WIDTH = 860;
    private static final int LEFT = 380;
    private static final int RIGHT = 800;
    private static final int MIDDLE = (LEFT + RIGHT) / 2;
    private static final int TOP = 52;
    private static final int ROW_HEIGHT = 24;

    private final StringBuilder svg = new StringBuilder();
    /** On each side of the middle. */
    private final int doublings;

    private Chart(List<Result> results, String other) {
        doublings = 1 + (int) results.stream()
                .flatMapToDouble(result -> DoubleStream.of(result.lowestRatio(), result.highestRatio()))
                .map(ratio -> Math.abs(log2(ratio)))
                .max()
                .orElse(0);
        int bottom = TOP + ROW_HEIGHT * results.size();
        add("<svg xmlns='http://www.w3.org/2000/svg' width='%1$d' height='%2$d' viewBox='0 0 %1$d %2$d' font-family='sans-serif' font-size='13'>",
                WIDTH, bottom + 12);
        add("<rect width='100%%' height='100%%' fill='white'/>");
        text(MIDDLE - 12, 20, "end", other + " is ahead");
        text(MIDDLE + 12, 20, "start", "Canvass is ahead");
        for (int step = -doublings; step <= doublings; step++) {
            int x = position(Math.pow(2, step));
            add("<path d='M%d %dV%d' stroke='%s'/>", x, TOP - 4, bottom, step == 0 ? "#222" : "#ddd");
            text(x, TOP - 10, "middle", (1 << Math.abs(step)) + "x");
        }
        for (int i = 0; i < results.size(); i++) {
            bar(results.get(i), TOP + ROW_HEIGHT * i + ROW_HEIGHT / 2);
        }
        add("</svg>");
    }

    static String svg(List<Result> results, String other) {
        return new Chart(results, other).svg.toString();
    }

    private void bar(Result result, int y) {
        Row.Unit unit = result.row().unit();
        double lead = unit.lead(result.ratio());
        String color = result.isBehind() ? "#e69f00" : "#56b4e9";
        text(LEFT - 16, y + 4, "end", result.row().title());
        add("<path d='M%d %dH%d' stroke='%s' stroke-width='16'/>", MIDDLE, y, position(lead), result.isLevel() ? "#bbb" : color);
        add("<path d='M%d %dH%d' stroke='#222'/>", position(unit.lead(result.lowestRatio())), y, position(unit.lead(result.highestRatio())));
        text(WIDTH - 12, y + 4, "end", String.format(Locale.ROOT, "%.1fx", Math.max(lead, 1 / lead)));
    }

    private int position(double lead) {
        return MIDDLE + (int) Math.round(log2(lead) / doublings * (RIGHT - MIDDLE));
    }

    private void text(int x, int y, String anchor, String text) {
        add("<text x='%d' y='%d' text-anchor='%s'>%s</text>", x, y, anchor, text);
    }

    @FormatMethod
    private void add(String element, Object... values) {
        svg.append(String.format(Locale.ROOT, element, values)).append('\n');
    }

    private static double log2(double value) {
        return Math.log(value) / Math.log(2);
    }
}
