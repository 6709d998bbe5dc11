package io.canvass.kv.e2e.manual;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.canvass.kv.Shell;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs a console session from a document and compares the output with the documented one.
 *
 * <p>A session consists of {@code ```console} blocks between {@code <!-- session -->} and {@code <!-- /session -->}. A
 * command starts with {@code "$ "}. It continues after a trailing backslash, and on lines that start with {@code "> "}.
 * The following lines are its output. There, {@code …} matches any characters within a line, and a line with only
 * {@code …} matches any number of lines.
 *
 * <p>A command that starts with {@code "curl -N "} is a stream. It is stopped after the documented number of lines.
 */
record ConsoleSession(List<Step> steps) {
    private static final String BEGIN = "<!-- session -->";
    private static final String END = "<!-- /session -->";
    private static final String FENCE = "```";
    private static final String PROMPT = "$ ";
    private static final String GOES_ON = "> ";
    private static final String MASK = "…";
    private static final String END_OF_STEP = "---- end of step ----";
    private static final String STREAM = "curl -N ";
    /** Gives curl a timeout well below the test's own. */
    private static final String FUNCTIONS = """
            curl() { command curl --max-time 60 "$@"; }
            stream() {
                local shown=$1
                shift
                exec 3< <(exec curl --max-time 60 -sN "$@")
                local streaming=$!
                head -n "$shown" <&3
                exec 3<&-
                kill "$streaming"
                wait "$streaming"
            }
            """;

    ConsoleSession {
        steps = List.copyOf(steps);
    }

    static ConsoleSession parse(String document) {
        List<Step> steps = new ArrayList<>();
        boolean inSession = false;
        boolean inBlock = false;
        boolean commandGoesOn = false;
        for (String line : document.lines().toList()) {
            String bare = line.stripTrailing();
            if (bare.equals(BEGIN) || bare.equals(END)) {
                inSession = bare.equals(BEGIN);
            } else if (inSession && bare.startsWith(FENCE)) {
                inBlock = bare.equals(FENCE + "console");
            } else if (inSession && inBlock) {
                commandGoesOn = takeLine(steps, bare, commandGoesOn);
            }
        }
        return new ConsoleSession(steps);
    }

    /** Uses one shell for the whole session, so that variables carry over between commands. */
    String script(String endOfStep) {
        return steps.stream()
                .map(step -> step.typed() + "\nprintf '\\n%s\\n' '" + endOfStep + "'\n")
                .collect(Collectors.joining("", FUNCTIONS, ""));
    }

    /** Runs all commands, and compares actual and documented output after applying {@code masked} to both. */
    void check(Path folder, Duration limit, UnaryOperator<String> masked) {
        check(List.of("bash"), folder, limit, masked);
    }

    /** @param shell a command line that ends with bash and its options */
    void check(List<String> shell, Path folder, Duration limit, UnaryOperator<String> masked) {
        Shell.Result result = Shell.run(folder, limit, Stream.concat(shell.stream(), Stream.of("-c", script(END_OF_STEP))).toList());
        List<String> outputs = List.of(result.out().split("\n" + END_OF_STEP + "\n", -1));
        assertThat(outputs).as("one output per command; %s", result).hasSize(steps.size() + 1);
        for (int i = 0; i < steps.size(); i++) {
            Step step = steps.get(i);
            String output = outputs.get(i);
            assertThat(matches(step.shown().stream().map(masked).toList(), masked.apply(output)))
                    .as("The command%n%n  %s%n%nshould print%n%n%s%n%nbut it printed%n%n%s%n%nAll errors: %s",
                            step.command(), String.join("\n", step.shown()), output, result.err())
                    .isTrue();
        }
    }

    static boolean matches(List<String> shown, String output) {
        StringBuilder pattern = new StringBuilder();
        for (String line : shown) {
            if (line.equals(MASK)) {
                pattern.append("(?:[^\n]*\n)*");
            } else {
                pattern.append(List.of(line.split(MASK, -1)).stream()
                                .map(Pattern::quote)
                                .collect(Collectors.joining("[^\n]*")))
                        .append('\n');
            }
        }
        String normal = output.lines().map(line -> line.stripTrailing() + "\n").collect(Collectors.joining());
        return Pattern.matches(pattern.toString(), normal.replaceFirst("\n+\\z", "\n"));
    }

    private static boolean takeLine(List<Step> steps, String line, boolean commandGoesOn) {
        boolean prompted = line.startsWith(GOES_ON);
        if (commandGoesOn || (prompted && !steps.isEmpty() && steps.getLast().shown().isEmpty())) {
            Step last = steps.removeLast();
            String more = prompted ? line.substring(GOES_ON.length()) : line;
            steps.add(new Step(last.command() + "\n" + more, List.of()));
            return more.endsWith("\\");
        }
        if (line.startsWith(PROMPT)) {
            steps.add(new Step(line.substring(PROMPT.length()), List.of()));
            return line.endsWith("\\");
        }
        if (steps.isEmpty()) {
            throw new IllegalArgumentException("Output before the first command: " + line);
        }
        Step last = steps.removeLast();
        List<String> shown = new ArrayList<>(last.shown());
        shown.add(line);
        steps.add(new Step(last.command(), shown));
        return false;
    }

    /**
     * One command.
     *
     * @param shown the lines of its output
     */
    record Step(String command, List<String> shown) {
        Step {
            shown = List.copyOf(shown);
        }

        /** The command as passed to the shell. */
        private String typed() {
            return command.startsWith(STREAM)
                    ? "stream " + shown.size() + " " + command.substring(STREAM.length())
                    : command;
        }
    }
}
