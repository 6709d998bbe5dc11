package io.canvass.test;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;

/** The main class of the child process. It ends the node when the test's JVM ends, even if that is killed. It uses only the JDK. */
final class NodeMain {
    static final String APPLICATION = "io.canvass.kv.CanvassApplication";

    private NodeMain() {}

    /** @param args the temporary folder, then the node's arguments */
    public static void main(String[] args) throws ReflectiveOperationException {
        Thread watcher = new Thread(() -> endWithParent(new File(args[0])), "parent-watcher");
        watcher.setDaemon(true);
        watcher.start();
        callMain(APPLICATION, Arrays.copyOfRange(args, 1, args.length));
    }

    static void callMain(String className, String[] args) throws ReflectiveOperationException {
        Class.forName(className).getMethod("main", String[].class).invoke(null, (Object) args);
    }

    /** A byte on standard input asks for a normal exit. The end of the input means that the parent has ended. */
    @SuppressWarnings("SystemExitOutsideMain")
    private static void endWithParent(File folder) {
        try {
            if (System.in.read() >= 0) {
                System.exit(0);
            }
        } catch (IOException e) {
            // A broken pipe also means that the parent has ended.
        }
        delete(folder);
        Runtime.getRuntime().halt(0);
    }

    /** Deletes as much of a folder as possible. */
    static void delete(File file) {
        File[] children = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
        if (children != null) {
            for (File child : children) {
                delete(child);
            }
        }
        file.delete();
    }
}
