package io.canvass.kv.etcd.server;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import io.canvass.kv.etcd.call.RequestLimits;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** Parses one method's requests. A refusal is thrown as a {@link StatusRuntimeException}. Thread-safe. */
final class RequestParser {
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

    int maxBytes() {
        return limits.grpcBytes();
    }

    Message parse(byte[] bytes) {
        try {
            if (hasLists) {
                count(CodedInputStream.newInstance(bytes), type, 1, 0);
            }
            CodedInputStream in = CodedInputStream.newInstance(bytes);
            in.setRecursionLimit(RequestLimits.MAX_DEPTH);
            Message message = parser.parseFrom(in);
            in.checkLastTagWas(0);
            return message;
        } catch (IOException _) {
            throw invalid();
        }
    }

    Message parseCompressed(byte[] gzip) {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(gzip))) {
            byte[] bytes = in.readNBytes(maxBytes());
            if (in.read() >= 0) {
                throw Status.RESOURCE_EXHAUSTED
                        .withDescription("grpc: received message after decompression larger than max " + maxBytes())
                        .asRuntimeException();
            }
            return parse(bytes);
        } catch (IOException _) {
            throw invalid();
        }
    }

    private StatusRuntimeException invalid() {
        return Status.INVALID_ARGUMENT.withDescription("canvass: The message is not a valid " + type.getName() + ".").asRuntimeException();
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
}
