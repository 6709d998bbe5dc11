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
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.canvass.kv.service.ReadResult;
import io.canvass.kv.store.RangeRead;
import io.canvass.kv.store.model.StoredValue;
import io.canvass.proto.etcd.KeyValue;
import io.canvass.proto.etcd.RangeResponse;
import io.canvass.proto.etcd.ResponseOp;
import io.canvass.proto.etcd.TxnResponse;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;

/**
 * A response to a range or a transaction that is too large for the heap. Its entries are read from the store while it is
 * encoded, which blocks, and must happen once and inside the request.
 */
public final class PagedResponse {
    private static final int BUFFER_BYTES = 32 << 10;
    private static final int JSON_NAMES_BYTES =
            "{'key':'','create_revision':'','mod_revision':'','version':'','value':'','lease':''},".length();

    private final Message outline;
    @SuppressWarnings("IdentityHashMapUsage") // Two ranges can have equal outlines.
    private final Map<RangeResponse, ReadResult.Entries> entries = new IdentityHashMap<>();

    /**
     * @param outline a {@link RangeResponse} or {@link TxnResponse} without entries
     * @param paged the entries of each range, depth first, measured with {@link #encoding}
     */
    public PagedResponse(Message outline, List<ReadResult.Entries> paged) {
        this.outline = outline;
        assign(outline, paged.iterator());
    }

    private void assign(Message part, Iterator<ReadResult.Entries> paged) {
        if (part instanceof TxnResponse txn) {
            txn.getResponsesList().forEach(operation -> assign(inner(operation), paged));
        } else {
            entries.put((RangeResponse) part, paged.next());
        }
    }

    private static Message inner(ResponseOp operation) {
        return operation.hasResponseTxn() ? operation.getResponseTxn() : operation.getResponseRange();
    }

    /** Measures entries as the current call will send them. */
    public static RangeRead.Encoding encoding() {
        return Exchange.current().link().isJson() ? PagedResponse::jsonBytes : PagedResponse::entryBytes;
    }

    /** An upper bound. */
    private static long jsonBytes(StoredValue entry, int valueBytes) {
        long digits = 3L * Long.toString(entry.modRevision()).length() + (entry.lease() == 0 ? 0 : Long.toString(entry.lease()).length());
        return JSON_NAMES_BYTES + digits + 4L * Math.ceilDiv(entry.key().size(), 3) + 4L * Math.ceilDiv(valueBytes, 3);
    }

    /** The bytes that an entry adds to a {@link RangeResponse}, if its value has this length. */
    private static long entryBytes(StoredValue entry, int valueBytes) {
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

    /** @param range the same object as in the outline; take the ranges in their order */
    public void forEachEntry(RangeResponse range, Consumer<KeyValue> action) {
        entriesOf(range).forEach(entry -> action.accept(EtcdKeys.entry(entry)));
    }

    private ReadResult.Entries entriesOf(RangeResponse range) {
        return Objects.requireNonNull(entries.get(range), "The range is not part of this response");
    }

    /** Like {@code plain}, but also sends a {@code PagedResponse}. */
    public static <T> MethodDescriptor.Marshaller<Object> marshaller(MethodDescriptor.Marshaller<T> plain, Class<T> type) {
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

    private long bytesOf(Message part) {
        if (part instanceof TxnResponse txn) {
            return withoutResponses(txn).getSerializedSize()
                    + txn.getResponsesList().stream().mapToLong(operation -> fieldBytes(fieldBytes(bytesOf(inner(operation))))).sum();
        }
        return part.getSerializedSize() + entriesOf((RangeResponse) part).encodedBytes();
    }

    private static TxnResponse withoutResponses(TxnResponse txn) {
        return txn.toBuilder().clearResponses().build();
    }

    private void write(Message part, CodedOutputStream out) throws IOException {
        if (part instanceof TxnResponse txn) {
            withoutResponses(txn).writeTo(out);
            for (ResponseOp operation : txn.getResponsesList()) {
                long bytes = bytesOf(inner(operation));
                begin(TxnResponse.RESPONSES_FIELD_NUMBER, fieldBytes(bytes), out);
                begin(operation.getResponseCase().getNumber(), bytes, out);
                write(inner(operation), out);
            }
            return;
        }
        part.writeTo(out);
        forEachEntry((RangeResponse) part, entry -> {
            try {
                out.writeMessage(RangeResponse.KVS_FIELD_NUMBER, entry);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private static void begin(int field, long bytes, CodedOutputStream out) throws IOException {
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt64NoTag(bytes);
    }

    /** gRPC drains a stream of known length straight into the connection's direct buffers. */
    private final class Encoded extends InputStream implements KnownLength, Drainable {
        private int left = Math.toIntExact(bytesOf(outline));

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
