package io.canvass.kv.etcd.server;

import java.io.IOException;
import java.io.InputStream;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import io.canvass.kv.etcd.call.RequestLimits;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * Parses a request into a message, or into the {@link Status} that refuses it. gRPC would log a parser's exception as a bug.
 * Thread-safe.
 */
final class RequestParser implements MethodDescriptor.Marshaller<Object> {
    private final Descriptor type;
    private final Parser<? extends Message> parser;
    private final RequestLimits limits;
    private final boolean hasLists;

    RequestParser(Message prototype, RequestLimits limits) {
        this.type = prototype.getDescriptorForType();
        this.parser = DiscardUnknownFieldsParser.wrap(prototype.getParserForType());
        this.limits = limits;
        hasLists = type.getFields().stream().anyMatch(field -> field.isRepeated() || isMessage(field));
    }

    @Override
    public Object parse(InputStream stream) {
        try {
            byte[] bytes = read(stream);
            if (hasLists) {
                count(CodedInputStream.newInstance(bytes), type, 1, 0);
            }
            CodedInputStream in = CodedInputStream.newInstance(bytes);
            in.setRecursionLimit(RequestLimits.MAX_DEPTH);
            Message message = parser.parseFrom(in);
            in.checkLastTagWas(0);
            return message;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        } catch (IOException _) {
            return Status.INVALID_ARGUMENT.withDescription("canvass: The message is not a valid " + type.getName() + ".");
        }
    }

    /** gRPC limits the size, also of a compressed message. */
    private static byte[] read(InputStream stream) throws IOException {
        if (!(stream instanceof KnownLength)) {
            return stream.readAllBytes();
        }
        byte[] bytes = new byte[stream.available()];
        int _ = stream.readNBytes(bytes, 0, bytes.length);
        return bytes;
    }

    /** Returns the number of elements so far, without creating them. */
    private int count(CodedInputStream in, Descriptor message, int depth, int before) throws IOException {
        int elements = before;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = message.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean delimited = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (field != null && delimited && isMessage(field)) {
                requireWithin(depth + 1, ++elements);
                int outer = in.pushLimit(in.readRawVarint32());
                elements = count(in, field.getMessageType(), depth + 1, elements);
                in.popLimit(outer);
            } else {
                int start = in.getTotalBytesRead();
                in.skipField(tag);
                // Each byte of a packed list can be an item.
                elements += field != null && field.isRepeated() ? in.getTotalBytesRead() - start : 0;
                requireWithin(depth, elements);
            }
        }
        return elements;
    }

    private void requireWithin(int depth, int elements) {
        if (depth > RequestLimits.MAX_DEPTH || elements > limits.elements()) {
            throw RequestLimits.tooComplex().asRuntimeException();
        }
    }

    private static boolean isMessage(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
    }

    @Override
    public InputStream stream(Object request) {
        throw new UnsupportedOperationException("A server sends no requests");
    }
}
