package io.canvass.kv.launch;

import java.lang.reflect.InvocationTargetException;

/**
 * Starts the service, or reports which Java version it needs. Only this package is compiled for Java 17, the oldest
 * version that Spring Boot's loader supports. Loading the service's classes there would fail with a stack trace.
 */
public final class Launcher {
    static final int OLDEST_JAVA = 25;

    private Launcher() {}

    /** @param args the command-line arguments, which are passed on to the service */
    public static void main(String[] args) throws Throwable {
        int java = Runtime.version().feature();
        if (java < OLDEST_JAVA) {
            System.err.println(tooOld(java, System.getProperty("java.home")));
            System.exit(1);
        }
        try {
            Class.forName("io.canvass.kv.CanvassApplication")
                    .getMethod("main", String[].class)
                    .invoke(null, (Object) args);
        } catch (InvocationTargetException e) {
            Throwable cause = e.getCause();
            throw cause == null ? e : cause;
        }
    }

    static String tooOld(int java, String home) {
        return "Canvass needs Java " + OLDEST_JAVA + " or newer, and this is Java " + java + " (" + home
                + "). Nothing was started. Install a newer Java, or run one by its full path:"
                + " /path/to/jdk/bin/java -jar canvass.jar.";
    }
}
