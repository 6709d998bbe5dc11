package io.canvass.kv.http.json;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.RequestBody;
import io.canvass.kv.http.request.RequestHeaders;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.MediaType;

/** Reads a request body that is a small JSON object. Unknown and duplicate members are rejected. */
public final class JsonBody {
    /** Larger than any valid request. */
    public static final int MAX_BYTES = 16 * 1024;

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
        Map<String, String> members = new LinkedHashMap<>();
        read(request, known, (name, json) -> members.put(name, json.text()));
        return new JsonBody(members);
    }

    /**
     * Like {@link #read(HttpServletRequest, List)}, for members of any type.
     *
     * @param member called with each member's name; it must read the value
     */
    public static void read(HttpServletRequest request, List<String> known, BiConsumer<String, JsonReader> member)
            throws IOException {
        byte[] body = RequestBody.bounded(request, MAX_BYTES).readAllBytes();
        if (body.length == 0) {
            return;
        }
        RequestHeaders.requireContentType(request, MediaType.APPLICATION_JSON);
        try (JsonReader json = new JsonReader("The body", new ByteArrayInputStream(body))) {
            json.begin();
            json.object(known, name -> member.accept(name, json));
            json.end();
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
}
