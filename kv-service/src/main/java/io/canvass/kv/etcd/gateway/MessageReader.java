package io.canvass.kv.etcd.gateway;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Base64;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.canvass.kv.etcd.call.RequestLimits;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Reads one request from JSON. Protobuf's {@code JsonFormat} does not fit: it builds a tree of the whole text before any limit
 * applies, and when it ignores unknown fields, it also reads a misspelled comparison as {@code EQUAL}.
 */
final class MessageReader {
    private static final JsonFactory JSON = new JsonFactory();
    private static final int MAX_NUMBER_LENGTH = 32;

    private final JsonParser json;
    private int elementsLeft;

    private MessageReader(JsonParser json, int maxElements) {
        this.json = json;
        this.elementsLeft = maxElements;
    }

    /** @throws StatusRuntimeException if the text is not a message of this type */
    static Message read(byte[] text, int length, Message prototype, int maxElements) {
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), text, 0, length)) {
            json.nextToken();
            return new MessageReader(json, maxElements).message(prototype.newBuilderForType(), 1);
        } catch (JacksonException e) {
            throw invalid("The request is not valid JSON" + (e.getLocation() == null ? "" : " at byte " + e.getLocation().getByteOffset()));
        }
    }

    static StatusRuntimeException invalid(String problem) {
        return Status.INVALID_ARGUMENT.withDescription("canvass: " + problem + ".").asRuntimeException();
    }

    private Message message(Message.Builder message, int depth) {
        if (depth > RequestLimits.MAX_DEPTH) {
            throw RequestLimits.tooComplex().asRuntimeException();
        }
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            FieldDescriptor field = find(message.getDescriptorForType(), name);
            JsonToken token = json.nextToken();
            if (field == null || token == JsonToken.VALUE_NULL) {
                json.skipChildren();
            } else if (!field.isRepeated()) {
                message.setField(field, value(message, field, depth));
            } else {
                require(token == JsonToken.START_ARRAY, field, "a list");
                message.clearField(field);
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    message.addRepeatedField(field, value(message, field, depth));
                }
            }
        }
        return message.build();
    }

    private static @Nullable FieldDescriptor find(Descriptor type, String name) {
        for (FieldDescriptor field : type.getFields()) {
            if (field.getName().equals(name) || field.getJsonName().equals(name)) {
                return field;
            }
        }
        return null;
    }

    private Object value(Message.Builder parent, FieldDescriptor field, int depth) {
        JsonToken token = json.currentToken();
        if ((field.isRepeated() || token == JsonToken.START_OBJECT) && --elementsLeft < 0) {
            throw RequestLimits.tooComplex().asRuntimeException();
        }
        return switch (field.getJavaType()) {
            case MESSAGE -> {
                require(token == JsonToken.START_OBJECT, field, "an object");
                yield message(parent.newBuilderForField(field), depth + 1);
            }
            case BOOLEAN -> {
                require(token.isBoolean(), field, "true or false");
                yield json.getBooleanValue();
            }
            case STRING -> {
                require(token == JsonToken.VALUE_STRING, field, "a string");
                yield json.getString();
            }
            case BYTE_STRING -> bytes(field);
            case LONG -> whole(field, Long.SIZE).longValue();
            case INT -> whole(field, Integer.SIZE).intValue();
            case ENUM -> constant(field);
            case FLOAT, DOUBLE -> throw new IllegalStateException("etcd's API has no fractions: " + field);
        };
    }

    /** Accepts both alphabets, with or without padding and line breaks. */
    private ByteString bytes(FieldDescriptor field) {
        require(json.currentToken() == JsonToken.VALUE_STRING, field, "a string in base64");
        String text = json.getString().replace('-', '+').replace('_', '/').replace("\n", "").replace("\r", "");
        try {
            return UnsafeByteOperations.unsafeWrap(Base64.getDecoder().decode(text));
        } catch (IllegalArgumentException _) {
            throw mustBe(field, "a string in base64");
        }
    }

    private EnumValueDescriptor constant(FieldDescriptor field) {
        if (json.currentToken().isNumeric()) {
            return field.getEnumType().findValueByNumberCreatingIfUnknown(whole(field, Integer.SIZE).intValue());
        }
        EnumValueDescriptor named =
                json.currentToken() == JsonToken.VALUE_STRING ? field.getEnumType().findValueByName(json.getString()) : null;
        if (named == null) {
            throw mustBe(field, "one of " + field.getEnumType().getValues());
        }
        return named;
    }

    /** Accepts exponents, because Lua and JavaScript write large numbers that way. */
    private BigInteger whole(FieldDescriptor field, int bits) {
        String what = "a whole number of at most " + bits + " bits";
        require(json.currentToken().isScalarValue() && json.getStringLength() <= MAX_NUMBER_LENGTH, field, what);
        try {
            BigDecimal decimal = new BigDecimal(json.getString());
            require(Math.abs((long) decimal.scale()) <= MAX_NUMBER_LENGTH, field, what);
            BigInteger number = decimal.toBigIntegerExact();
            boolean unsigned = field.getType() == FieldDescriptor.Type.UINT64 || field.getType() == FieldDescriptor.Type.UINT32;
            require(unsigned ? number.signum() >= 0 && number.bitLength() <= bits : number.bitLength() < bits, field, what);
            return number;
        } catch (NumberFormatException | ArithmeticException _) {
            throw mustBe(field, what);
        }
    }

    private static void require(boolean condition, FieldDescriptor field, String what) {
        if (!condition) {
            throw mustBe(field, what);
        }
    }

    private static StatusRuntimeException mustBe(FieldDescriptor field, String what) {
        return invalid("The field '" + field.getName() + "' must be " + what);
    }
}
