package io.canvass.raft.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Allocates ports for servers whose address must be known before they start. The ports are below the ephemeral range,
 * so that an outgoing connection cannot take a stopped node's port.
 */
public final class Ports {
    private static final int FIRST = 20_000;
    private static final int OF_A_PROCESS = 3_000;
    /** The number of this test process, from 1. Parallel processes use separate port ranges. */
    private static final int PROCESS = Integer.getInteger("test.process", 1);
    private static final int PROCESSES = 4;

    private static final int ATTEMPTS = 1_000;
    private static final Set<Integer> TAKEN = ConcurrentHashMap.newKeySet();

    private Ports() {}

    /** Returns a port that is free now. The same port is never returned twice in this process. */
    public static int next() {
        int first = FIRST + (PROCESS - 1) % PROCESSES * OF_A_PROCESS;
        for (int i = 0; i < ATTEMPTS; i++) {
            int port = first + ThreadLocalRandom.current().nextInt(OF_A_PROCESS);
            if (isFree(port) && TAKEN.add(port)) {
                return port;
            }
        }
        throw new IllegalStateException("No free port in the " + OF_A_PROCESS + " from " + first + " on");
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
