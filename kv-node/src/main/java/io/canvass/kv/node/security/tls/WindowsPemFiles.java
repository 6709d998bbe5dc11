package io.canvass.kv.node.security.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

import io.canvass.kv.node.support.files.TextFile;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.ProtocolResolver;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;
import org.springframework.util.ResourceUtils;

/**
 * Lets Spring Boot read PEM files in UTF-16 or with a byte order mark, for every port and at each reload. It leaves all other
 * resources alone. {@code spring.factories} registers it.
 */
final class WindowsPemFiles implements ProtocolResolver {
    @Override
    public @Nullable Resource resolve(String location, ResourceLoader loader) {
        try {
            Path file = location.startsWith(ResourceUtils.FILE_URL_PREFIX) ? ResourceUtils.getFile(location).toPath() : Path.of(location);
            return Files.isRegularFile(file) && PemContent.isPresentInText(TextFile.read(file)) ? decoded(file) : null;
        } catch (IOException | InvalidPathException _) {
            // Leave it to Spring Boot, which reads binary key stores and reports unusable files.
            return null;
        }
    }

    private static Resource decoded(Path file) {
        return new FileSystemResource(file) {
            @Override
            public InputStream getInputStream() throws IOException {
                return new ByteArrayInputStream(TextFile.readExact(file).getBytes(StandardCharsets.UTF_8));
            }
        };
    }
}
