package io.canvass.kv.tasks;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.function.LongPredicate;

import com.sun.management.HotSpotDiagnosticMXBean;

/**
 * Turns on a boolean flag of the running JVM. A jar cannot carry JVM flags, and the management API changes only a few. HotSpot
 * exports tables that describe its own data structures for debuggers and profilers, and they lead to each flag's variable. This is
 * safe only for a flag that the JVM reads each time it needs it.
 */
@SuppressWarnings("restricted")
final class JvmFlags {
    private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

    private final SymbolLookup jvm;

    private JvmFlags(SymbolLookup jvm) {
        this.jvm = jvm;
    }

    /** Does nothing if the flag is on. Throws a {@link RuntimeException} if this JVM lacks the flag or the tables. */
    static void enable(String flag) {
        HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        if (!options.getVMOption(flag).getValue().equals("false")) {
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            Path library = Path.of(System.getProperty("java.home"), "lib", "server", System.mapLibraryName("jvm"));
            MEMORY.set(ValueLayout.JAVA_BOOLEAN, new JvmFlags(SymbolLookup.libraryLookup(library, arena)).variableOf(flag), true);
        }
        if (!options.getVMOption(flag).getValue().equals("true")) {
            throw new IllegalStateException("The flag " + flag + " did not change");
        }
    }

    private long variableOf(String flag) {
        long flags = number(field("flags", "Address"));
        long count = number(field("numFlags", "Address"));
        long size = number(find("Type", _ -> true) + exported("TypeEntrySizeOffset"));
        long nameOffset = field("_name", "Offset");
        for (long at = flags; at < flags + count * size; at += size) {
            if (flag.equals(textAt(at + nameOffset))) {
                return number(at + field("_addr", "Offset"));
            }
        }
        throw new IllegalStateException("The JVM has no flag " + flag);
    }

    /** The {@code Address} of a static field of the C++ class {@code JVMFlag}, or the {@code Offset} of an instance field. */
    private long field(String name, String column) {
        long nameOffset = exported("StructEntryFieldNameOffset");
        return number(find("Struct", entry -> name.equals(textAt(entry + nameOffset))) + exported("StructEntry" + column + "Offset"));
    }

    /** Finds an entry about {@code JVMFlag} in the table of types or of fields. An entry without a type name ends the table. */
    private long find(String table, LongPredicate wanted) {
        long typeOffset = exported(table + "EntryTypeNameOffset");
        long stride = exported(table + "EntryArrayStride");
        for (long entry = exported(table + "s"); number(entry + typeOffset) != 0; entry += stride) {
            if (textAt(entry + typeOffset).equals("JVMFlag") && wanted.test(entry)) {
                return entry;
            }
        }
        throw new IllegalStateException("The JVM does not describe its flags");
    }

    private long exported(String name) {
        return number(jvm.findOrThrow("gHotSpotVM" + name).address());
    }

    private static long number(long address) {
        return MEMORY.get(ValueLayout.JAVA_LONG, address);
    }

    private static String textAt(long pointer) {
        return number(pointer) == 0 ? "" : MEMORY.getString(number(pointer));
    }
}
