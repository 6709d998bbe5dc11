package io.canvass.kv.api;

/** The two ways in which the HTTP port serves a request. */
public enum HttpPath {
    FAST(""),
    TOMCAT("Cookie: a=b\r\n");

    private final String header;

    HttpPath(String header) {
        this.header = header;
    }

    /** The header line, with its end, that sends a simple request this way. It may be empty. */
    public String header() {
        return header;
    }
}
