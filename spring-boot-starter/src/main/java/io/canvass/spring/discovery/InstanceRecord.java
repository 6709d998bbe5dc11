package io.canvass.spring.discovery;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** An instance of a service. Its key is {@code PREFIX/SERVICE/ID}, and its value is a properties file in UTF-8. */
record InstanceRecord(String service, String id, URI uri, Map<String, String> metadata) implements Registration {
    static final String UP = "UP";
    static final String OUT_OF_SERVICE = "OUT_OF_SERVICE";
    private static final String METADATA = "metadata.";

    /** @throws IllegalArgumentException if the host or port is invalid */
    static URI uri(String scheme, String host, int port) {
        try {
            URI uri = new URI(scheme, null, host, port, null, null, null);
            if (port < 1 || port > 0xffff || uri.getPort() != port || uri.getUserInfo() != null) {
                throw new URISyntaxException(uri.toString(), "Expected a host and a port");
            }
            return uri;
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("The host or port is invalid: " + e.getMessage(), e);
        }
    }

    static String key(String prefix, ServiceInstance instance) {
        String service = instance.getServiceId();
        if (service == null || service.isBlank() || service.contains("/")) {
            throw new IllegalArgumentException("The name of a service must not be empty or contain a slash, but is \"" + service
                    + "\". Check canvass.discovery.service or spring.application.name.");
        }
        String id = instance.getInstanceId();
        return prefix + service + "/" + (id == null || id.isEmpty() ? instance.getHost() + ":" + instance.getPort() : id);
    }

    static byte[] value(ServiceInstance instance, String status) {
        Properties fields = new Properties();
        fields.putAll(Map.of("host", instance.getHost(), "port", "" + instance.getPort(), "secure", "" + instance.isSecure(), "status", status));
        Map<String, String> metadata = instance.getMetadata();
        if (metadata != null) {
            metadata.forEach((name, value) -> fields.setProperty(METADATA + name, value));
        }
        StringWriter text = new StringWriter();
        try {
            fields.store(text, null);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // The comment has the current time.
        return text.toString().lines().filter(line -> !line.startsWith("#")).sorted().collect(Collectors.joining("\n", "", "\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    /** @throws IllegalArgumentException if the value is malformed */
    static Properties fields(byte[] value) {
        Properties fields = new Properties();
        try {
            fields.load(new UnicodeReader(new ByteArrayInputStream(value)));
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
        return fields;
    }

    static boolean isUp(Properties fields) {
        return fields.getProperty("status", UP).strip().equalsIgnoreCase(UP);
    }

    /** @throws IllegalArgumentException if the host or port is missing or invalid */
    static InstanceRecord of(String service, String id, Properties fields) {
        Map<String, String> metadata = new HashMap<>();
        fields.stringPropertyNames().stream()
                .filter(name -> name.startsWith(METADATA))
                .forEach(name -> metadata.put(name.substring(METADATA.length()), fields.getProperty(name, "")));
        String scheme = Boolean.parseBoolean(fields.getProperty("secure", "").strip()) ? "https" : "http";
        URI uri = uri(scheme, fields.getProperty("host", "").strip(), Integer.parseInt(fields.getProperty("port", "").strip()));
        return new InstanceRecord(service, id, uri, Map.copyOf(metadata));
    }

    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public String getInstanceId() {
        return id;
    }

    @Override
    public String getHost() {
        return uri.getHost();
    }

    @Override
    public int getPort() {
        return uri.getPort();
    }

    @Override
    public boolean isSecure() {
        return uri.getScheme().equals("https");
    }

    @Override
    public String getScheme() {
        return uri.getScheme();
    }

    @Override
    public URI getUri() {
        return uri;
    }

    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }
}
