package io.canvass.kv.http.json;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.canvass.kv.http.problem.Excerpt;
import io.canvass.kv.http.problem.Problem;
import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.problem.ProblemType;
import io.canvass.kv.http.request.QueryParameters;
import io.canvass.kv.http.request.UploadChecks;
import io.canvass.kv.node.service.CommandLimits;
import io.canvass.kv.node.support.files.TextFile;
import io.canvass.raft.core.Bytes;
import org.yaml.snakeyaml.reader.UnicodeReader;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * A strict streaming JSON reader. It rejects unknown and duplicate members and values of the wrong type, and descends only as
 * far as the caller asks. Errors name their location, such as {@code then[3].put.key}. Every method can throw a
 * {@link ProblemException} with 400 {@code invalid-request}. Not thread-safe.
 */
public final class JsonReader implements AutoCloseable {
    private static final int KEPT_BUFFERS = 8;
    private static final int MAX_TEXT_CHARS = 16 * 1024;
    /** One factory for each of the few limits that callers use. */
    private static final Map<Integer, JsonFactory> FACTORIES = new ConcurrentHashMap<>();

    private final String what;
    private final boolean hasValues;
    private final UnicodeReader input;
    private final JsonParser json;
    private final List<String> place = new ArrayList<>();

    /**
     * Reads a text without stored values, whose strings have at most {@value #MAX_TEXT_CHARS} characters.
     *
     * @param what names the input in error messages, such as "The body"
     */
    public JsonReader(String what, InputStream in) {
        this(what, in, MAX_TEXT_CHARS, false);
    }

    /** @param maxValueChars the maximum string length; a longer string gets 413 {@code value-too-large} */
    public JsonReader(String what, InputStream in, int maxValueChars) {
        this(what, in, maxValueChars, true);
    }

    private JsonReader(String what, InputStream in, int maxTextChars, boolean hasValues) {
        this.what = what;
        this.hasValues = hasValues;
        try {
            // Jackson's own decoder lets some malformed UTF-8 pass.
            this.input = TextFile.reader(in);
        } catch (IOException _) {
            throw QueryParameters.invalid(what + " could not be read.");
        }
        this.json = FACTORIES.computeIfAbsent(maxTextChars, JsonReader::newFactory).createParser(ObjectReadContext.empty(), input);
    }

    /** The factory keeps a limited number of buffers, and none of the names that clients send. */
    private static JsonFactory newFactory(int maxTextChars) {
        return JsonFactory.builder()
                .recyclerPool(JsonRecyclerPools.newBoundedPool(KEPT_BUFFERS))
                .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(maxTextChars)
                        .maxNumberLength(JsonBody.MAX_BYTES)
                        .build())
                .build();
    }

    @Override
    public void close() {
        json.close();
    }

    /** Advances to the top-level value, which must be an object. */
    public void begin() {
        next();
    }

    /** Checks that the input ends here. */
    public void end() {
        if (next() != null) {
            throw QueryParameters.invalid(what + " must be one JSON object, with nothing after it.");
        }
    }

    /** Like {@link #end}, for one line of NDJSON. */
    public void endOfLine() {
        // The body was split at newline bytes, which would break every line of UTF-16 after the first.
        if (!Charset.forName(input.getEncoding()).equals(StandardCharsets.UTF_8)) {
            throw notUtf8();
        }
        if (next() != null) {
            throw QueryParameters.invalid(what + " must be one JSON object, with nothing after it. " + UploadChecks.KEEP_LINES);
        }
    }

    /** @param member called with each member's name; it must read the value */
    public void object(List<String> known, Consumer<String> member) {
        object(Optional.of(known), member);
    }

    /** Like {@link #object(List, Consumer)}, for members of any name. The caller must limit their number. */
    public void map(Consumer<String> member) {
        object(Optional.empty(), member);
    }

    private void object(Optional<List<String>> known, Consumer<String> member) {
        require(JsonToken.START_OBJECT, "an object");
        Set<String> seen = new HashSet<>();
        while (next() != JsonToken.END_OBJECT) {
            String name = guarded(json::currentName);
            if (known.isPresent() && !known.get().contains(name)) {
                throw invalid("has the member '" + Excerpt.of(name) + "', which is not known here. Known: "
                        + (known.get().isEmpty() ? "none" : String.join(", ", known.get())));
            }
            if (!seen.add(name)) {
                throw invalid("has the member '" + Excerpt.of(name) + "' more than once");
            }
            place.add(known.isPresent() ? name : Excerpt.of(name));
            next();
            member.accept(name);
            place.removeLast();
        }
    }

    /** @param element called for each element; it must read the element */
    public void array(Runnable element) {
        require(JsonToken.START_ARRAY, "an array");
        for (int i = 0; next() != JsonToken.END_ARRAY; i++) {
            place.add("[" + i + "]");
            element.run();
            place.removeLast();
        }
    }

    /** Returns the current value, which must be a string. */
    public String text() {
        require(JsonToken.VALUE_STRING, "a string");
        return guarded(json::getString);
    }

    /** Returns the current value, which must be a boolean. */
    public boolean flag() {
        if (!isFlag()) {
            throw invalid("must be true or false");
        }
        return json.currentToken() == JsonToken.VALUE_TRUE;
    }

    /** Whether the current value is a boolean. */
    public boolean isFlag() {
        JsonToken token = json.currentToken();
        return token == JsonToken.VALUE_TRUE || token == JsonToken.VALUE_FALSE;
    }

    /** Returns the text of a string, number, boolean or null. */
    public String scalar() {
        ignoreScalar();
        return guarded(json::getString);
    }

    /** Skips a string, number, boolean or null. */
    public void ignoreScalar() {
        if (!json.currentToken().isScalarValue()) {
            throw invalid("must be neither an object nor an array");
        }
    }

    /** Returns the current value, which must be an integer in this range, without fraction or exponent. */
    public long number(long least, long most) {
        boolean fits = json.currentToken() == JsonToken.VALUE_NUMBER_INT
                && guarded(json::getNumberType) != JsonParser.NumberType.BIG_INTEGER;
        long number = fits ? guarded(json::getLongValue) : 0;
        if (!fits || number < least || number > most) {
            throw invalid("must be a whole number from " + least + " to " + most);
        }
        return number;
    }

    /** Returns the current string as UTF-8. */
    public Bytes utf8() {
        String text = text();
        // Many times faster than a CharsetEncoder, but it replaces what it cannot encode.
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (!new String(bytes, StandardCharsets.UTF_8).equals(text)) {
            throw invalid("contains an unpaired surrogate");
        }
        return Bytes.wrap(bytes);
    }

    /** Builds an error whose message is the current location followed by {@code predicate}, the rest of the sentence. */
    public ProblemException invalid(String predicate) {
        return QueryParameters.invalid(subject() + " " + predicate + ".");
    }

    /** The current location, worded as the start of an error message. */
    public String subject() {
        if (place.isEmpty()) {
            return what;
        }
        StringBuilder path = new StringBuilder();
        for (String step : place) {
            path.append(path.isEmpty() || step.startsWith("[") ? "" : ".").append(step);
        }
        return what + "'s member '" + path + "'";
    }

    private void require(JsonToken token, String kind) {
        if (json.currentToken() != token) {
            throw invalid("must be " + kind);
        }
    }

    /** Returns null at the end of the input. Throws if the input ends inside a value. */
    private JsonToken next() {
        return guarded(() -> {
            try {
                return json.nextToken();
            } catch (StreamConstraintsException _) {
                // A string is read later, so the limit for values is not the cause.
                throw QueryParameters.invalid(what + " has a name or a number that is too long.");
            }
        });
    }

    private ProblemException notUtf8() {
        return QueryParameters.invalid(what + " is not UTF-8, or has a NUL character. Save it as UTF-8.");
    }

    private <T> T guarded(Supplier<T> step) {
        try {
            return step.get();
        } catch (StreamConstraintsException e) {
            if (!hasValues) {
                throw invalid("has more than " + MAX_TEXT_CHARS + " characters");
            }
            throw Problem.of(ProblemType.VALUE_TOO_LARGE, subject() + " exceeds the size limit for keys and values. Nothing"
                    + " was done. Store less, or raise " + CommandLimits.VALUE_PROPERTY + " on every node.")
                    .withMembers(members -> members.writeStringProperty("property", CommandLimits.VALUE_PROPERTY))
                    .ofLimit(CommandLimits.VALUE_PROPERTY)
                    .asException();
        } catch (JacksonException e) {
            if (e.getCause() instanceof CharacterCodingException || e.getLocation() == null) {
                throw notUtf8();
            }
            throw QueryParameters.invalid(what + " is not JSON at line " + e.getLocation().getLineNr() + ", column "
                    + e.getLocation().getColumnNr() + ": " + Excerpt.ofMessage(e.getOriginalMessage()) + ".");
        }
    }
}
