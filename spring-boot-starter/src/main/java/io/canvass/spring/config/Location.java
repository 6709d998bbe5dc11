package io.canvass.spring.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.canvass.client.CanvassClient;
import io.canvass.client.Entry;
import io.canvass.client.KeyRange;
import io.canvass.client.ReadOption;
import org.springframework.util.FileCopyUtils;
import org.yaml.snakeyaml.reader.UnicodeReader;

/**
 * The keys of one property source.
 *
 * @param key a prefix, or the key of a file
 */
record Location(String key, Format format) {
    static final String SCHEME = "canvass:";
    /** Precedes the text of a file that cannot be decoded. No valid text begins with a low surrogate. */
    static final String NOT_TEXT = "\uDC00";

    /** These keys are known by their values, because each application may have another prefix for them. */
    private static final Pattern SHEDLOCK_EXPIRY = Pattern.compile("\\+?\\d+-\\d\\d-\\d\\dT[\\d:.]+Z");
    private static final Pattern SERVICE_INSTANCE =
            Pattern.compile("host=.*\n(?:metadata\\.[^\n]*\n)*+port=\\d+\nsecure=\\w+\nstatus=.*\n");

    enum Format { KEYS, YAML, PROPERTIES }

    boolean contains(String candidate) {
        return format == Format.KEYS ? candidate.startsWith(key) && !Reporter.owns(candidate) : candidate.equals(key);
    }

    List<Entry> read(CanvassClient client, ReadOption... options) {
        return format == Format.KEYS
                ? client.list(KeyRange.prefix(key), options).toList() : client.get(key, options).stream().toList();
    }

    Map<String, String> textsAt(CanvassClient client, long revision) {
        return revision == 0 ? Map.of() : texts(read(client, ReadOption.atRevision(revision)));
    }

    /** The values as text, by key. */
    Map<String, String> texts(Collection<Entry> entries) {
        return withoutState(entries.stream()
                .collect(Collectors.toMap(Entry::key, entry -> decode(entry.value()), (first, second) -> first)));
    }

    /** Leaves out ShedLock's locks and the instances of services. A token for one prefix puts them under an import. */
    Map<String, String> withoutState(Map<String, String> texts) {
        return texts.entrySet().stream()
                .filter(text -> format != Format.KEYS || !isState(text.getKey(), text.getValue()))
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static boolean isState(String key, String text) {
        return Reporter.owns(key)
                || (key.contains("shedlock/") && SHEDLOCK_EXPIRY.matcher(text).matches())
                || SERVICE_INSTANCE.matcher(text).matches();
    }

    /** The revision of each key. Two reads with the same result saw the same values. */
    static Map<String, Long> revisions(Collection<Entry> entries) {
        return entries.stream().collect(Collectors.toMap(Entry::key, Entry::revision, Math::max));
    }

    /**
     * Reads UTF-8, and UTF-16 with a byte order mark. It never fails, because that would end a watch: a single key may
     * be binary, and {@link ConfigFile} refuses a file that is {@link #NOT_TEXT}.
     */
    String decode(byte[] value) {
        try {
            String text = FileCopyUtils.copyToString(new UnicodeReader(new ByteArrayInputStream(value)));
            // UTF-16 without a mark would pass as UTF-8 with NUL characters.
            return format == Format.KEYS || text.indexOf('\0') < 0 ? text : NOT_TEXT + text;
        } catch (IOException e) {
            return (format == Format.KEYS ? "" : NOT_TEXT) + new String(value, StandardCharsets.UTF_8);
        }
    }

    /** The name of the property source. */
    @Override
    public String toString() {
        return SCHEME + key;
    }
}
