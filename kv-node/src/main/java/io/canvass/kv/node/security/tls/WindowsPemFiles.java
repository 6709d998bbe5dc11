package io.canvass.kv.node.security.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;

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
    /** Tells a PEM file that is not valid text from a binary key store, so that its refusal can name it. */
    private static final Pattern WIDE_PEM = Pattern.compile("-\0+B\0+E\0+G\0+I\0+N");

    @Override
    public @Nullable Resource resolve(String location, ResourceLoader loader) {
        try {
            Path file = location.startsWith(ResourceUtils.FILE_URL_PREFIX) ? ResourceUtils.getFile(location).toPath() : Path.of(location);
            return Files.isRegularFile(file) && isPem(file) ? decoded(file) : null;
        } catch (IOException | InvalidPathException _) {
            // Spring Boot reports why it cannot be read.
            return null;
        }
    }

    private static boolean isPem(Path file) throws IOException {
        try {
            return PemContent.isPresentInText(TextFile.read(file));
        } catch (CharacterCodingException _) {
            return WIDE_PEM.matcher(Files.readString(file, StandardCharsets.ISO_8859_1)).find();
        }
    }

    private static Resource decoded(Path file) {
        return new FileSystemResource(file) {
            @Override
            public InputStream getInputStream() throws IOException {
                try {
                    return new ByteArrayInputStream(TextFile.readExact(file).getBytes(StandardCharsets.UTF_8));
                } catch (CharacterCodingException e) {
                    throw new IOException(file + ": " + TextFile.reason(e));
                }
            }
        };
    }
}
