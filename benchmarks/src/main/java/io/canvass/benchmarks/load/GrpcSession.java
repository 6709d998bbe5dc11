package io.canvass.benchmarks.load;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The client side of gRPC on one HTTP/2 connection (RFC 9113). It does no I/O.
 * A gRPC library would take much of the CPU time that the servers need on a shared machine.
 *
 * <p>Response headers are not decoded. A server sends a whole response message only if a unary call succeeds.
 */
final class GrpcSession {
    /** A request must fit in one frame. */
    static final int MAX_PAYLOAD_BYTES = 16_000;

    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RST_STREAM = 3;
    static final int SETTINGS = 4;
    static final int PING = 6;
    static final int GOAWAY = 7;
    static final int WINDOW_UPDATE = 8;
    static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final short INITIAL_WINDOW_SIZE = 4;
    private static final int SETTING_BYTES = 6;
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int MESSAGE_HEADER_BYTES = 5;
    private static final int DEFAULT_WINDOW = 65_535;
    private static final int RECEIVE_WINDOW = 1 << 30;
    private static final int FIRST_DYNAMIC_INDEX = 62;

    private final String authority;
    private final Map<Integer, Stream> streams = new HashMap<>();
    /** Messages that wait for a flow-control window. */
    private final ArrayDeque<Outgoing> waiting = new ArrayDeque<>();
    /** HPACK's dynamic table, newest first. The few fields never fill it. */
    private final List<List<String>> headerTable = new ArrayList<>();
    private final Map<String, byte[]> indexedHeaders = new HashMap<>();
    private ByteBuffer output = ByteBuffer.allocateDirect(4_096);
    private int nextStream = 1;
    private long sendWindow = DEFAULT_WINDOW;
    private int streamWindow = DEFAULT_WINDOW;
    private int receivedBytes;

    GrpcSession(String authority) {
        this.authority = authority;
        output.put(ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
        frame(SETTING_BYTES, SETTINGS, 0, 0).putShort(INITIAL_WINDOW_SIZE).putInt(RECEIVE_WINDOW);
        frame(Integer.BYTES, WINDOW_UPDATE, 0, 0).putInt(RECEIVE_WINDOW);
    }

    /** The bytes to send, in write mode. */
    ByteBuffer output() {
        return output;
    }

    /** Starts a unary call. */
    void call(String path, byte[] request, Reply reply) {
        Stream stream = open(path, new Listener() {
            private Optional<Message> response = Optional.empty();

            @Override
            public void received(Message message, long now) {
                response = Optional.of(message);
            }

            @Override
            public void closed(boolean reset, long now) {
                reply.accept(reset ? Optional.empty() : response, now);
            }
        });
        enqueue(new Outgoing(stream, request, END_STREAM));
    }

    /** Starts a streaming call, which lasts as long as the connection. */
    Stream open(String path, Listener listener) {
        Stream stream = new Stream(nextStream, listener);
        nextStream += 2;
        streams.put(stream.id, stream);
        byte[] headers = headers(path);
        frame(headers.length, HEADERS, END_HEADERS, stream.id).put(headers);
        return stream;
    }

    /** Consumes all complete frames. An incomplete frame stays in the buffer. */
    void consume(ByteBuffer input, long now) throws IOException {
        while (input.remaining() >= FRAME_HEADER_BYTES) {
            int start = input.position();
            int length = input.getInt(start) >>> 8;
            int payload = start + FRAME_HEADER_BYTES;
            if (FRAME_HEADER_BYTES + length > input.capacity()) {
                throw new IOException("The server did not send an HTTP/2 frame");
            }
            if (payload + length > input.limit()) {
                break;
            }
            int type = input.get(start + 3);
            int flags = input.get(start + 4);
            int stream = input.getInt(start + 5);
            if (stream == 0) {
                connectionFrame(type, flags, input.slice(payload, length));
            } else {
                streamFrame(type, flags, stream, input.slice(payload, length), now);
            }
            input.position(payload + length);
        }
        sendWaiting();
    }

    private void connectionFrame(int type, int flags, ByteBuffer payload) throws IOException {
        if (type == WINDOW_UPDATE) {
            sendWindow += payload.getInt();
        } else if (type == SETTINGS && (flags & ACK) == 0) {
            for (int i = 0; i < payload.limit(); i += SETTING_BYTES) {
                if (payload.getShort(i) == INITIAL_WINDOW_SIZE) {
                    streamWindow = payload.getInt(i + Short.BYTES);
                }
            }
            frame(0, SETTINGS, ACK, 0);
        } else if (type == PING && (flags & ACK) == 0) {
            frame(Long.BYTES, PING, ACK, 0).putLong(payload.getLong());
        } else if (type == GOAWAY) {
            throw new IOException("The server sent GOAWAY with error " + payload.getInt(Integer.BYTES));
        }
    }

    private void streamFrame(int type, int flags, int id, ByteBuffer payload, long now) {
        if (type == DATA) {
            receivedBytes = replenish(0, receivedBytes + payload.remaining());
        }
        Stream stream = streams.get(id);
        if (stream == null) {
            return;
        }
        if (type == DATA) {
            stream.receivedBytes = replenish(id, stream.receivedBytes + payload.remaining());
            stream.receive(payload, now);
        } else if (type == WINDOW_UPDATE) {
            stream.credit += payload.getInt();
        } else if (type == RST_STREAM || (type == HEADERS && (flags & END_STREAM) != 0)) {
            streams.remove(id);
            waiting.removeIf(outgoing -> outgoing.stream.id == id);
            stream.listener.closed(type == RST_STREAM, now);
        }
    }

    /** Restores a receive window that is half used. Returns how much of it is used afterwards. */
    private int replenish(int stream, int usedBytes) {
        if (usedBytes <= RECEIVE_WINDOW / 2) {
            return usedBytes;
        }
        frame(Integer.BYTES, WINDOW_UPDATE, 0, stream).putInt(usedBytes);
        return 0;
    }

    private void enqueue(Outgoing outgoing) {
        waiting.add(outgoing);
        sendWaiting();
    }

    private void sendWaiting() {
        for (Outgoing next = waiting.peek(); next != null; next = waiting.peek()) {
            int length = MESSAGE_HEADER_BYTES + next.message.length;
            if (length > Math.min(sendWindow, streamWindow + next.stream.credit)) {
                return;
            }
            waiting.remove();
            sendWindow -= length;
            next.stream.credit -= length;
            frame(length, DATA, next.flags, next.stream.id).put((byte) 0).putInt(next.message.length).put(next.message);
        }
    }

    private ByteBuffer frame(int length, int type, int flags, int stream) {
        if (output.remaining() < FRAME_HEADER_BYTES + length) {
            output = ByteBuffer.allocateDirect(2 * output.capacity() + length).put(output.flip());
        }
        return output.putInt(length << 8 | type).put((byte) flags).putInt(stream);
    }

    /** A field is a literal with incremental indexing at its first use (RFC 7541, section 6.2.1), and an index afterwards. */
    private byte[] headers(String path) {
        byte[] known = indexedHeaders.get(path);
        if (known != null) {
            return known;
        }
        int tableSize = headerTable.size();
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        // POST and http, from the static table.
        block.write(0x83);
        block.write(0x86);
        for (List<String> field : List.of(
                List.of(":path", path), List.of(":authority", authority), List.of("content-type", "application/grpc"), List.of("te", "trailers"))) {
            if (headerTable.contains(field)) {
                block.write(0x80 | (FIRST_DYNAMIC_INDEX + headerTable.indexOf(field)));
                continue;
            }
            headerTable.addFirst(field);
            block.write(0x40);
            for (String text : field) {
                block.write(text.length());
                block.writeBytes(ascii(text));
            }
        }
        if (headerTable.size() == tableSize) {
            indexedHeaders.put(path, block.toByteArray());
        } else {
            indexedHeaders.clear();
        }
        return block.toByteArray();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Receives the end of a unary call. */
    interface Reply {
        /** @param response empty if the call failed */
        void accept(Optional<Message> response, long now);
    }

    /** Receives the responses of a stream. */
    interface Listener {
        /** @param message valid until more data arrives on the stream */
        void received(Message message, long now);

        void closed(boolean reset, long now);
    }

    /** One call. */
    final class Stream {
        private final int id;
        private final Listener listener;
        private byte[] buffer = {};
        private int buffered;
        /** The send window, relative to its initial size, which the server may change. */
        private long credit;
        private int receivedBytes;

        private Stream(int id, Listener listener) {
            this.id = id;
            this.listener = listener;
        }

        void send(byte[] message) {
            enqueue(new Outgoing(this, message, 0));
        }

        private void receive(ByteBuffer data, long now) {
            int end = buffered + data.remaining();
            if (end > buffer.length) {
                buffer = Arrays.copyOf(buffer, Math.max(end, 2 * buffer.length));
            }
            data.get(buffer, buffered, data.remaining());
            int start = 0;
            while (end - start >= MESSAGE_HEADER_BYTES) {
                int body = start + MESSAGE_HEADER_BYTES;
                long length = Integer.toUnsignedLong(ByteBuffer.wrap(buffer).getInt(start + 1));
                if (length > end - body) {
                    break;
                }
                start = body + (int) length;
                listener.received(new Message(buffer, body, start), now);
            }
            buffered = end - start;
            if (start > 0) {
                System.arraycopy(buffer, start, buffer, 0, buffered);
            }
        }
    }

    private static final class Outgoing {
        final Stream stream;
        final byte[] message;
        final int flags;

        Outgoing(Stream stream, byte[] message, int flags) {
            this.stream = stream;
            this.message = message;
            this.flags = flags;
        }
    }
}
