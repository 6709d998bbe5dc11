package io.canvass.kv.tools.keys;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.tools.cli.Arguments;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.Output;
import io.canvass.kv.tools.cli.ToolException;

/** Passes the bytes of {@link Arguments} on to a new process. */
public final class NativeCommand {
    static final String SHELL = "/bin/sh";

    private NativeCommand() {}

    /**
     * The JVM can pass only what the locale can encode. Other arguments travel as octal escapes to a shell, which decodes
     * them and replaces itself with the command.
     *
     * @throws ToolException if the shell would lose a part of the environment
     */
    public static List<String> of(List<String> command) {
        if (command.stream().allMatch(Arguments::isNative)) {
            return command;
        }
        Optional<String> lost = System.getenv().keySet().stream().filter(name -> !name.matches("[A-Za-z_]\\w*")).findFirst();
        if (lost.isPresent()) {
            throw new ToolException(ExitStatus.USAGE, "In this locale, the command cannot get both its arguments and the environment"
                    + " variable " + lost.get() + ". Nothing was run. " + Arguments.SET_LOCALE);
        }
        StringBuilder script = new StringBuilder("exec");
        List<String> parameters = new ArrayList<>();
        for (String argument : command) {
            String parameter = "\"${" + (parameters.size() + 1) + "}\"";
            if (Arguments.isNative(argument)) {
                script.append(' ').append(parameter);
                parameters.add(argument);
            } else {
                // A command substitution drops the newlines at its end.
                script.append(" \"$(printf %b ").append(parameter).append(')').append(finalNewlines(argument)).append('"');
                parameters.add(octal(Arguments.bytes(argument)));
            }
        }
        parameters.addAll(0, List.of(SHELL, "-c", script.toString(), Output.PROGRAM));
        return parameters;
    }

    private static String finalNewlines(String argument) {
        int end = argument.length();
        while (end > 0 && argument.charAt(end - 1) == '\n') {
            end--;
        }
        return argument.substring(end);
    }

    private static String octal(byte[] bytes) {
        StringBuilder escaped = new StringBuilder();
        for (byte next : bytes) {
            if (next < 0 || next == '\\') {
                escaped.append("\\0").append(Integer.toOctalString(next & 0xff));
            } else {
                escaped.append((char) next);
            }
        }
        return escaped.toString();
    }
}
