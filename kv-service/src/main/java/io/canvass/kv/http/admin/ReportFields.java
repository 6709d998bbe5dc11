package io.canvass.kv.http.admin;

import java.time.Instant;

import tools.jackson.core.JsonGenerator;

/** Writes the kinds of field that the members' reports have in common. */
final class ReportFields {
    private ReportFields() {}

    static void time(JsonGenerator json, String name, long millis) {
        json.writeStringProperty(name, Instant.ofEpochMilli(millis).toString());
    }

    /** Omits the field if the text is empty. */
    static void known(JsonGenerator json, String name, String text) {
        if (!text.isEmpty()) {
            json.writeStringProperty(name, text);
        }
    }

    static void orNull(JsonGenerator json, String name, String text) {
        if (text.isEmpty()) {
            json.writeNullProperty(name);
        } else {
            json.writeStringProperty(name, text);
        }
    }

    /** Adds a full stop, and leaves the case alone, because the phrase may begin with a node ID. Empty stays empty. */
    static String ended(String phrase) {
        return phrase.isEmpty() || phrase.endsWith(".") ? phrase : phrase + ".";
    }

    /** Empty stays empty. */
    static String sentence(String phrase) {
        return phrase.isEmpty() ? phrase : Character.toUpperCase(phrase.charAt(0)) + ended(phrase).substring(1);
    }
}
