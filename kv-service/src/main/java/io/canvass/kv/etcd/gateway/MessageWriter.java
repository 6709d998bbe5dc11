package io.canvass.kv.etcd.gateway;

import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.canvass.kv.etcd.call.PagedResponse;
import io.canvass.kv.etcd.call.Statuses;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpResponseStatus;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** Writes responses and errors in etcd's JSON. A response is a {@link Message} or a {@link PagedResponse}. */
final class MessageWriter {
    private static final JsonFactory JSON = new JsonFactory();

    private final JsonGenerator json;
    private final @Nullable PagedResponse paged;

    private MessageWriter(JsonGenerator json, @Nullable PagedResponse paged) {
        this.json = json;
        this.paged = paged;
    }

    static void response(Object response, OutputStream out) {
        write(out, json -> print(response, json));
    }

    static void streamed(Object response, OutputStream out) {
        line(out, "result", json -> print(response, json));
    }

    static void error(Status status, OutputStream out) {
        write(out, json -> {
            json.writeStartObject();
            json.writeStringProperty("error", text(status));
            json.writeNumberProperty("code", status.getCode().value());
            json.writeStringProperty("message", text(status));
            json.writeEndObject();
        });
    }

    /** Has the fields of both etcd 3.5 and 3.6. */
    static void streamedError(Status status, OutputStream out) {
        int http = Statuses.http(status.getCode());
        line(out, "error", json -> {
            json.writeStartObject();
            json.writeNumberProperty("grpc_code", status.getCode().value());
            json.writeNumberProperty("http_code", http);
            json.writeNumberProperty("code", status.getCode().value());
            json.writeStringProperty("message", text(status));
            json.writeStringProperty("http_status", HttpResponseStatus.valueOf(http).reasonPhrase());
            json.writeEndObject();
        });
    }

    private static String text(Status status) {
        return Objects.requireNonNullElse(status.getDescription(), status.getCode().name());
    }

    private static void line(OutputStream out, String name, Consumer<JsonGenerator> value) {
        write(out, json -> {
            json.writeStartObject();
            json.writeName(name);
            value.accept(json);
            json.writeEndObject();
            json.writeRaw('\n');
        });
    }

    private static void write(OutputStream out, Consumer<JsonGenerator> content) {
        try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), out)) {
            content.accept(json);
        }
    }

    private static void print(Object response, JsonGenerator json) {
        if (response instanceof PagedResponse large) {
            new MessageWriter(json, large).message(large.outline());
        } else {
            new MessageWriter(json, null).message((Message) response);
        }
    }

    private void message(Message message) {
        json.writeStartObject();
        message.getAllFields().forEach((field, value) -> {
            json.writeName(field.getName());
            if (value instanceof List<?> items) {
                json.writeStartArray();
                items.forEach(item -> value(field, item));
                json.writeEndArray();
            } else {
                value(field, value);
            }
        });
        if (paged != null) {
            items(paged, message);
        }
        json.writeEndObject();
    }

    private void items(PagedResponse large, Message part) {
        large.forEachItem(part, item -> {
            if (!json.streamWriteContext().inArray()) {
                json.writeArrayPropertyStart(PagedResponse.fieldOf(part).getName());
            }
            message(item);
        });
        if (json.streamWriteContext().inArray()) {
            json.writeEndArray();
        }
    }

    private void value(FieldDescriptor field, Object value) {
        switch (value) {
            case Message inner -> message(inner);
            case ByteString bytes -> json.writeBinary(bytes.newInput(), bytes.size());
            case Long number ->
                json.writeString(field.getType() == FieldDescriptor.Type.UINT64 ? Long.toUnsignedString(number) : number.toString());
            case Integer number -> json.writeNumber(number);
            case Boolean flag -> json.writeBoolean(flag);
            case EnumValueDescriptor constant -> json.writeString(constant.getName());
            default -> json.writeString(value.toString());
        }
    }
}
