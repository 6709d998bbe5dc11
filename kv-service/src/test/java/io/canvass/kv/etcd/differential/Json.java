package io.canvass.kv.etcd.differential;

import java.util.Base64;
import java.util.List;
import java.util.Random;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Writes messages as JSON, independently of the gateway under test. */
final class Json {
    static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private static final Json PLAIN = new Json(0);
    private static final int CAMEL_CASE = 1;
    private static final int PLAIN_NUMBERS = 2;
    private static final int ENUM_NUMBERS = 4;
    private static final int DEFAULT_VALUES = 8;
    private static final int NULLS = 16;
    private static final int UNKNOWN_FIELDS = 32;

    private final int style;

    private Json(int style) {
        this.style = style;
    }

    /** The form of the gateway's output. Fields that our descriptors lack are included. */
    static ObjectNode of(Message message) {
        return PLAIN.object(message);
    }

    /** One of the forms that the gateway must accept. */
    static ObjectNode anyFormOf(Message message, Random random) {
        return new Json(random.nextInt(2 * UNKNOWN_FIELDS)).object(message);
    }

    /** An omitted field is empty. */
    static ByteString bytes(JsonNode field) {
        return ByteString.copyFrom(Base64.getDecoder().decode(field.asString("")));
    }

    /** An omitted field is 0. */
    static long number(JsonNode field) {
        return field.isMissingNode() ? 0 : Long.parseLong(field.asString());
    }

    private ObjectNode object(Message message) {
        ObjectNode object = NODES.objectNode();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            String name = has(CAMEL_CASE) ? field.getJsonName() : field.getName();
            if (field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field)) {
                object.set(name, field(field, message.getField(field)));
            } else if (has(DEFAULT_VALUES) && !field.hasPresence()) {
                object.set(name, has(NULLS) ? NODES.nullNode() : field(field, message.getField(field)));
            }
        }
        if (has(UNKNOWN_FIELDS)) {
            object.putObject("future_field").put("key", 1);
        }
        if (message.getUnknownFields().getSerializedSize() > 0) {
            object.put("unknown fields", message.getUnknownFields().toString());
        }
        return object;
    }

    private JsonNode field(FieldDescriptor field, Object value) {
        if (!field.isRepeated()) {
            return value(field, value);
        }
        ArrayNode array = NODES.arrayNode();
        ((List<?>) value).forEach(element -> array.add(value(field, element)));
        return array;
    }

    private JsonNode value(FieldDescriptor field, Object value) {
        return switch (value) {
            case Message message -> object(message);
            case ByteString bytes -> NODES.stringNode(Base64.getEncoder().encodeToString(bytes.toByteArray()));
            case Boolean flag -> NODES.booleanNode(flag);
            case Long number when field.getType() == FieldDescriptor.Type.UINT64 -> NODES.stringNode(Long.toUnsignedString(number));
            case Long number when has(PLAIN_NUMBERS) -> NODES.numberNode(number);
            case EnumValueDescriptor constant -> has(ENUM_NUMBERS) || constant.getIndex() < 0
                    ? NODES.numberNode(constant.getNumber())
                    : NODES.stringNode(constant.getName());
            default -> NODES.stringNode(value.toString());
        };
    }

    private boolean has(int flag) {
        return (style & flag) != 0;
    }
}
