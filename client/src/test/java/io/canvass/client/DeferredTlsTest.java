package io.canvass.client;

import java.security.NoSuchAlgorithmException;

import javax.net.ssl.SSLContext;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

class DeferredTlsTest {
    @Test
    void onlyAClientWithAnHttpsNodeUsesTheDefaultTlsContext() throws NoSuchAlgorithmException {
        SSLContext original = SSLContext.getDefault();
        // A context that is not initialized throws at its first use.
        SSLContext.setDefault(SSLContext.getInstance("TLS"));
        try {
            assertThatNoException().isThrownBy(() -> CanvassClient.of("http://127.0.0.1").close());
            assertThatIllegalStateException().isThrownBy(() -> CanvassClient.of("http://127.0.0.1", "https://127.0.0.1").close());
        } finally {
            SSLContext.setDefault(original);
        }
    }
}
