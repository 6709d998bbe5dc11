package io.canvass.kv.etcd.call;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.etcd.DeleteRangeResponse;
import io.canvass.proto.etcd.RangeResponse;
import io.canvass.proto.etcd.ResponseOp;
import io.canvass.proto.etcd.TxnResponse;
import io.canvass.proto.etcd.WatchResponse;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;

/**
 * A response that is too large for the heap. Its entries or events are read from the store while it is encoded, which blocks, and
 * must happen once and inside the request.
 */
public final class PagedResponse {
    private static final int BUFFER_BYTES = 32 << 10;

    private final Message outline;
    @SuppressWarnings("IdentityHashMapUsage") // Two ranges can have equal outlines.
    private final Map<Message, Items> items = new IdentityHashMap<>();

    /**
     * The entries of one range, or the events of one revision.
     *
     * @param encodedBytes exactly the sum of their {@link #bytesOf} or {@link #entryBytes}
     * @param source passes each of them to its argument
     */
    public record Items(long encodedBytes, Consumer<Consumer<Message>> source) {}

    /**
     * @param outline a {@link RangeResponse}, {@link DeleteRangeResponse}, {@link TxnResponse} or {@link WatchResponse}
     * @param paged the entries or events that the outline lacks; for a transaction, those of each operation, depth
     *     first
     */
    public PagedResponse(Message outline, List<Items> paged) {
        this.outline = outline;
        assign(outline, paged.iterator());
    }

    private void assign(Message part, Iterator<Items> paged) {
        if (part instanceof TxnResponse txn) {
            txn.getResponsesList().forEach(operation -> assign(inner(operation), paged));
        } else {
            items.put(part, paged.next());
        }
    }

    private static Message inner(ResponseOp operation) {
        return switch (operation.getResponseCase()) {
            case RESPONSE_TXN -> operation.getResponseTxn();
            case RESPONSE_PUT -> operation.getResponsePut();
            case RESPONSE_DELETE_RANGE -> operation.getResponseDeleteRange();
            case RESPONSE_RANGE, RESPONSE_NOT_SET -> operation.getResponseRange();
        };
    }

    /** The bytes that an entry or event adds to its response. */
    public static long bytesOf(Message item) {
        return fieldBytes(item.getSerializedSize());
    }

    /** The bytes that an entry adds to its response, if its value has this length. */
    public static long entryBytes(StoredValue entry, int valueBytes) {
        long bytes = fieldBytes(entry.key().size()) + (valueBytes == 0 ? 0 : fieldBytes(valueBytes));
        for (long number : new long[] {entry.createRevision(), entry.modRevision(), entry.version(), entry.lease()}) {
            bytes += number == 0 ? 0 : 1 + CodedOutputStream.computeInt64SizeNoTag(number);
        }
        return fieldBytes(bytes);
    }

    /** All fields here have numbers below 16, so a tag is one byte. */
    private static long fieldBytes(long contentBytes) {
        return 1 + CodedOutputStream.computeUInt64SizeNoTag(contentBytes) + contentBytes;
    }

    public Message outline() {
        return outline;
    }

    /** The field that holds the items of a range's, a deletion's or a watcher's response. */
    public static FieldDescriptor fieldOf(Message part) {
        return part.getDescriptorForType().findFieldByNumber(switch (part) {
            case WatchResponse _ -> WatchResponse.EVENTS_FIELD_NUMBER;
            case DeleteRangeResponse _ -> DeleteRangeResponse.PREV_KVS_FIELD_NUMBER;
            default -> RangeResponse.KVS_FIELD_NUMBER;
        });
    }

    /** Reads the items that a message in the outline lacks, if any. Pass the outline's own objects, in their order. */
    public void forEachItem(Message part, Consumer<Message> action) {
        Items lacking = items.get(part);
        if (lacking != null) {
            lacking.source().accept(action);
        }
    }

    /** Returns a method that may also answer with a {@code PagedResponse}. */
    public static <Q, R> MethodDescriptor<Q, Object> allowedIn(MethodDescriptor<Q, R> method, Class<R> response) {
        return method.toBuilder(method.getRequestMarshaller(), marshaller(method.getResponseMarshaller(), response)).build();
    }

    private static <T> MethodDescriptor.Marshaller<Object> marshaller(MethodDescriptor.Marshaller<T> plain, Class<T> type) {
        return new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(Object response) {
                return response instanceof PagedResponse paged ? paged.new Encoded() : plain.stream(type.cast(response));
            }

            @Override
            public Object parse(InputStream in) {
                return plain.parse(in);
            }
        };
    }

    private long sizeOf(Message part) {
        if (part instanceof TxnResponse txn) {
            return withoutResponses(txn).getSerializedSize()
                    + txn.getResponsesList().stream().mapToLong(operation -> fieldBytes(fieldBytes(sizeOf(inner(operation))))).sum();
        }
        return part.getSerializedSize() + Objects.requireNonNull(items.get(part)).encodedBytes();
    }

    private static TxnResponse withoutResponses(TxnResponse txn) {
        return txn.toBuilder().clearResponses().build();
    }

    private void write(Message part, CodedOutputStream out) throws IOException {
        if (part instanceof TxnResponse txn) {
            withoutResponses(txn).writeTo(out);
            for (ResponseOp operation : txn.getResponsesList()) {
                long bytes = sizeOf(inner(operation));
                begin(TxnResponse.RESPONSES_FIELD_NUMBER, fieldBytes(bytes), out);
                begin(operation.getResponseCase().getNumber(), bytes, out);
                write(inner(operation), out);
            }
            return;
        }
        part.writeTo(out);
        forEachItem(part, item -> {
            try {
                out.writeMessage(fieldOf(part).getNumber(), item);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static void begin(int field, long bytes, CodedOutputStream out) throws IOException {
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt64NoTag(bytes);
    }

    /** The transport sends the length first, and then drains the stream as fast as the client reads. */
    private final class Encoded extends InputStream implements KnownLength, Drainable {
        private int left = Math.toIntExact(sizeOf(outline));

        @Override
        public int available() {
            return left;
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            CodedOutputStream out = CodedOutputStream.newInstance(target, BUFFER_BYTES);
            write(outline, out);
            out.flush();
            left = 0;
            return out.getTotalBytesWritten();
        }

        @Override
        public int read() throws IOException {
            throw new IOException("A paged response can only be drained");
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            return read();
        }
    }
}
