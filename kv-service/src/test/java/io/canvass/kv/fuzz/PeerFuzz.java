package io.canvass.kv.fuzz;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Fuzzes one node's peer port, and checks the node's state over HTTP. */
public final class PeerFuzz {
    private static final Pattern REFUSED = Pattern.compile("(?m)^kv_peer_refusals_total(?:\\{[^}]*})? ([0-9.E]+)$");
    private static final int BETWEEN_LOOKS = 20;
    private static final int LISTEN_MILLIS = 30;

    private final int peerPort;
    private final int httpPort;
    private final String epoch;
    private final long revision;
    private final double refusalsBefore;
    private long sent;

    public PeerFuzz(int peerPort, int httpPort) throws IOException {
        this.peerPort = peerPort;
        this.httpPort = httpPort;
        this.epoch = epoch();
        this.revision = Plain.revision(httpPort);
        this.refusalsBefore = refusals();
    }

    /**
     * Sends one connection's data. Periodically checks the node and describes the failed check, if any. No client may write
     * meanwhile.
     */
    public Optional<String> next(long number) throws IOException {
        send(number);
        sent++;
        return sent % BETWEEN_LOOKS == 0 ? look() : Optional.empty();
    }

    /** Checks that the node is unchanged since fuzzing began, apart from its counters. */
    public Optional<String> look() throws IOException {
        String now = epoch();
        if (!now.equals(epoch)) {
            return Optional.of("The epoch was " + epoch + " and is " + now);
        }
        long revisionNow = Plain.revision(httpPort);
        return revisionNow == revision
                ? Optional.empty()
                : Optional.of("The revision was " + revision + " and is " + revisionNow);
    }

    /** The number of peer port refusals since fuzzing began. */
    public double refused() throws IOException {
        return refusals() - refusalsBefore;
    }

    private void send(long number) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), peerPort)) {
            socket.setSoTimeout(LISTEN_MILLIS);
            socket.getOutputStream().write(PeerConnections.bytes(number));
            listen(socket.getInputStream());
        } catch (SocketTimeoutException | SocketException e) {
            // The node may wait for more data or close the connection.
        }
    }

    private static void listen(InputStream in) throws IOException {
        byte[] scratch = new byte[8 * 1024];
        long deadline = System.nanoTime() + LISTEN_MILLIS * 4_000_000L;
        while (in.read(scratch) >= 0 && System.nanoTime() < deadline) {
            // Only the size of the response matters.
        }
    }

    private String epoch() throws IOException {
        return Plain.get(httpPort, "/v1/kv/fuzz-probe")
                .flatMap(answer -> answer.header("Kv-Epoch"))
                .orElseThrow(() -> new IOException("A plain GET returned no epoch"));
    }

    private double refusals() throws IOException {
        String metrics = Plain.get(httpPort, "/actuator/prometheus").map(Answer::body).orElse("");
        Matcher matcher = REFUSED.matcher(metrics);
        double sum = 0;
        while (matcher.find()) {
            sum += Double.parseDouble(matcher.group(1));
        }
        return sum;
    }
}
