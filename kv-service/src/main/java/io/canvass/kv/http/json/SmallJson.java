package io.canvass.kv.http.json;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;

import io.canvass.kv.http.problem.ProblemException;
import io.canvass.kv.http.request.BodyStream;
import jakarta.servlet.http.HttpServletRequest;

/** A small JSON object. */
public final class SmallJson {
    private SmallJson() {}

    /** Reads the value of one member. */
    @FunctionalInterface
    public interface Member {
        /** @param json stands at the value */
        void read(String name, JsonReader json);
    }

    /**
     * Reads the body; one that is empty is as good as an object without members.
     *
     * @throws ProblemException 400 {@code invalid-request}, 413, 415 {@code unsupported-media-type}
     */
    public static void read(HttpServletRequest request, List<String> known, Member member) throws IOException {
        byte[] body = BodyStream.bounded(request, JsonBody.MAX_BYTES).readAllBytes();
        if (body.length == 0) {
            return;
        }
        JsonBody.requireJson(request);
        try (JsonReader json = new JsonReader("The body", new ByteArrayInputStream(body), JsonBody.MAX_BYTES)) {
            json.begin();
            json.object(known, name -> member.read(name, json));
            json.end();
        }
    }
}
