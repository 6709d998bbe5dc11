package io.canvass.spring.config;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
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

/**
 * The keys of one property source.
 *
 * @param key a prefix, or the key of a file
 */
record Location(String key, Format format) {
    static final String SCHEME = "canvass:";

    /** UTF-32 comes first, because its little-endian byte order mark begins with that of UTF-16. */
    private static final List<Charset> MARKED = List.of(
            Charset.forName("UTF-32LE"), Charset.forName("UTF-32BE"),
            StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE);
    private static final String BYTE_ORDER_MARK = "\uFEFF";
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

    String decode(byte[] value) {
        for (Charset charset : MARKED) {
            ByteBuffer mark = charset.encode(BYTE_ORDER_MARK);
            int length = mark.remaining();
            if (value.length >= length && ByteBuffer.wrap(value, 0, length).equals(mark)) {
                return new String(value, length, value.length - length, charset);
            }
        }
        if (format != Format.KEYS && value.length >= 2 && (value[0] == 0) != (value[1] == 0)) {
            return new String(value, value[0] == 0 ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_16LE);
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(value)).toString();
        } catch (CharacterCodingException e) {
            // Properties files were long saved as ISO 8859-1, whose printable characters this encoding includes.
            return new String(value, format == Format.PROPERTIES ? Charset.forName("windows-1252") : StandardCharsets.UTF_8);
        }
    }

    /** The name of the property source. */
    @Override
    public String toString() {
        return SCHEME + key;
    }
}
