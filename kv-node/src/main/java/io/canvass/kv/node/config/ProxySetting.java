package io.canvass.kv.node.config;

import java.net.URI;
import java.net.URISyntaxException;

/** Checks the address of an HTTP proxy, which an issuer and an S3 store can have. */
public final class ProxySetting {
    private ProxySetting() {}

    /**
     * @param prefix what precedes {@code proxy} in the setting's name
     * @throws InvalidSettingException if the URL is malformed, or missing although there are credentials
     */
    public static void check(String prefix, String url, String credentialsFile) {
        if (!(url + credentialsFile).isEmpty() && !isUrl(url)) {
            throw new InvalidSettingException(prefix + "proxy", InvalidSettingException.withoutPassword(url),
                    "a proxy needs a URL of the form http://HOST:PORT",
                    "set it to one, and put a password into " + prefix + "proxy-credentials-file");
        }
    }

    /** Whether the text has the form {@code http://HOST:PORT}. */
    public static boolean isUrl(String text) {
        try {
            URI url = new URI(text);
            return text.matches("http://[^@/?#]+:[1-9]\\d*/?") && url.getHost() != null && url.getPort() <= 0xffff;
        } catch (URISyntaxException _) {
            return false;
        }
    }
}
