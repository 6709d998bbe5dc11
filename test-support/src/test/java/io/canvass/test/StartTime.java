package io.canvass.test;

import java.time.Duration;

/** Prints how long a node takes to start. The first line includes the class loading that a test's JVM also does. */
final class StartTime {
    private StartTime() {}

    public static void main(String[] args) {
        for (int i = 0; i < 3; i++) {
            long begin = System.nanoTime();
            try (CanvassServer server = CanvassServer.start()) {
                long started = System.nanoTime();
                server.client().put("k", "v");
                long written = System.nanoTime();
                Duration cpu = ProcessHandle.of(server.pid()).flatMap(node -> node.info().totalCpuDuration()).orElseThrow();
                System.out.printf("Started after %.2f s, first write done after %.2f s, node CPU time %.2f s%n",
                        (started - begin) / 1e9, (written - begin) / 1e9, cpu.toMillis() / 1e3);
            }
        }
    }
}
