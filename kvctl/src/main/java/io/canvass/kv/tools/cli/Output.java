package io.canvass.kv.tools.cli;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/** An output stream of the process. Text is written as UTF-8, whatever the locale. */
public final class Output extends PrintWriter {
    /** The name with which error messages begin. */
    public static final String PROGRAM = "kvctl";
    /** The file name that stands for the standard input or output. */
    public static final Path STANDARD = Path.of("-");

    private final PrintStream stream;

    public Output(PrintStream stream) {
        super(stream, true, StandardCharsets.UTF_8);
        this.stream = stream;
    }

    /** The standard output of a command. */
    public static PrintWriter of(@Nullable CommandSpec spec) {
        return Objects.requireNonNull(spec, "picocli sets it before the call").commandLine().getOut();
    }

    /** The failure of a command whose output was lost. The command may have changed something before that. */
    public static ToolException failure() {
        return new ToolException(ExitStatus.UNKNOWN, "The standard output could not be written. It is closed, or its disk is full.");
    }

    /** Ends a long output as soon as it cannot be written. */
    public static void require(PrintWriter out) {
        if (out.checkError()) {
            throw failure();
        }
    }

    /** {@link System#console} cannot tell for one stream. The first call takes tens of milliseconds. */
    @SuppressWarnings({"restricted", "ReferenceEquality"})
    public static boolean isTerminal(PrintWriter writer) {
        if (!(writer instanceof Output output) || (output.stream != System.out && output.stream != System.err)) {
            return false;
        }
        try {
            Linker linker = Linker.nativeLinker();
            MethodHandle isatty = linker.downcallHandle(linker.defaultLookup().findOrThrow("isatty"),
                    FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
            int descriptor = output.stream == System.out ? 1 : 2;
            return (int) isatty.invokeExact(descriptor) == 1;
        } catch (Throwable _) {
            return false;
        }
    }

    /** As with text, {@link #checkError} reports a failure. */
    public void writeBytes(byte[] bytes) {
        flush();
        stream.write(bytes, 0, bytes.length);
    }
}
