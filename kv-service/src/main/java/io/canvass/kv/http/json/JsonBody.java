package io.canvass.kv.http.json;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestBody;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.InvalidMediaTypeException;
import org.springframework.http.MediaType;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/** Reads a request body that is a small JSON object. Unknown and duplicate members are rejected. */
public final class JsonBody {
    /** Larger than any valid request. */
    public static final int MAX_BYTES = 16 * 1024;

    private static final JsonFactory FACTORY =
            JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

    private final Map<String, String> members;

    private JsonBody(Map<String, String> members) {
        this.members = members;
    }

    /**
     * Reads an object whose members are all strings. An empty body counts as an empty object.
     *
     * @param known the allowed member names
     * @throws ProblemException 400 {@code invalid-request}, 413, 415 {@code unsupported-media-type}
     */
    public static JsonBody read(HttpServletRequest request, List<String> known) throws IOException {
        byte[] body = RequestBody.read(request, MAX_BYTES, JsonBody::tooLarge, System::nanoTime);
        if (body.length == 0) {
            return new JsonBody(Map.of());
        }
        requireJson(request);
        try (JsonParser json = FACTORY.createParser(ObjectReadContext.empty(), body)) {
            return new JsonBody(members(json, known));
        } catch (JacksonException e) {
            throw QueryParameters.invalid("The body is not JSON: " + Excerpt.ofMessage(e.getOriginalMessage()) + ".");
        }
    }

    public Optional<String> text(String name) {
        return Optional.ofNullable(members.get(name));
    }

    /** @throws ProblemException 400 if it is missing */
    public String required(String name) {
        return text(name).orElseThrow(
                () -> QueryParameters.invalid("The body must have the member '" + name + "', a string."));
    }

    /**
     * @param form describes a valid value; it follows "It must be" in the error message
     * @throws ProblemException 400 if the member is present but invalid
     */
    public Optional<String> text(String name, String form, Predicate<String> isOfForm) {
        Optional<String> text = text(name);
        if (text.isPresent() && !isOfForm.test(text.get())) {
            throw QueryParameters.invalid("The body's member '" + name + "' is '" + Excerpt.of(text.get())
                    + "'. It must be " + form + ".");
        }
        return text;
    }

    private static Map<String, String> members(JsonParser json, List<String> known) {
        if (json.nextToken() != JsonToken.START_OBJECT) {
            throw QueryParameters.invalid("The body must be a JSON object.");
        }
        Map<String, String> members = new LinkedHashMap<>();
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = json.currentName();
            if (!known.contains(name)) {
                throw QueryParameters.invalid("The body's member '" + Excerpt.of(name) + "' is not known here. Known: "
                        + (known.isEmpty() ? "none" : String.join(", ", known)) + ".");
            }
            if (json.nextToken() != JsonToken.VALUE_STRING) {
                throw QueryParameters.invalid("The body's member '" + name + "' must be a string.");
            }
            members.put(name, json.getString());
        }
        if (json.nextToken() != null) {
            throw QueryParameters.invalid("The body must be one JSON object, and nothing behind it.");
        }
        return members;
    }

    /** A form that a foreign page submits has another type, so that it never gets here. */
    public static void requireJson(HttpServletRequest request) {
        String type = request.getContentType();
        try {
            if (type != null && MediaType.APPLICATION_JSON.isCompatibleWith(MediaType.parseMediaType(type))) {
                return;
            }
        } catch (InvalidMediaTypeException e) {
            throw QueryParameters.invalid("The header Content-Type is '" + Excerpt.of(String.valueOf(type))
                    + "', which is not a media type.");
        }
        throw Problem.of(ProblemType.UNSUPPORTED_MEDIA_TYPE, "The body has "
                        + (type == null ? "no Content-Type" : "the Content-Type '" + Excerpt.of(type) + "'")
                        + ", but must be application/json. Nothing was done. With curl, add -H 'Content-Type: application/json'.")
                .withHeader("Accept", MediaType.APPLICATION_JSON_VALUE)
                .asException();
    }

    private static ProblemException tooLarge(long actual) {
        String length = actual < 0 ? "longer than " + MAX_BYTES + " bytes" : actual + " bytes long";
        return Problem.of(ProblemType.BODY_TOO_LARGE, "The body is " + length + ", but at most " + MAX_BYTES
                        + " are allowed here. Nothing was done. Correct it.")
                .withMembers(json -> {
                    json.writeNumberProperty("limit", MAX_BYTES);
                    if (actual >= 0) {
                        json.writeNumberProperty("actual", actual);
                    }
                })
                .asException();
    }
}
