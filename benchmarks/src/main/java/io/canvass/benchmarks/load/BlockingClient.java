package io.canvass.benchmarks.load;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;

/** Sends one HTTP request at a time on one connection. It never retries, so the caller sees every failure. */
public final class BlockingClient implements AutoCloseable {
    private final Socket socket;
    private final RequestTemplate template;
    private final byte[] request;
    private final byte[] input = new byte[4_096];
    private final ResponseParser response = new ResponseParser();

    public BlockingClient(LoadOptions options, URI target) throws IOException {
        template = RequestTemplate.of(options, target);
        ByteBuffer encoded = template.newBuffer();
        request = new byte[encoded.remaining()];
        encoded.get(request);
        socket = new Socket(InetAddress.getAllByName(target.getHost())[0], target.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(options.timeoutSeconds() * 1_000);
    }

    /**
     * @return whether the connection can be used again
     * @throws IOException unless the response has a 2xx status
     */
    public boolean send(int key) throws IOException {
        template.prepare(ByteBuffer.wrap(request), key, () -> key);
        socket.getOutputStream().write(request);
        response.reset();
        boolean complete = false;
        while (!complete) {
            int count = socket.getInputStream().read(input);
            if (count < 0 && !response.endOfStream()) {
                throw new EOFException("connection lost");
            }
            complete = count < 0 || response.consume(ByteBuffer.wrap(input, 0, count));
        }
        if (response.status() / 100 != 2) {
            throw new IOException("status " + response.status());
        }
        return response.keepAlive();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
