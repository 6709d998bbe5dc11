package io.canvass.kv;

import java.io.File;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;

import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.support.files.TextFile;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.Resource;

/**
 * Decodes the node's settings like its other files. Spring Boot does not name a YAML file that it cannot decode, and
 * reads properties as ISO 8859-1. {@code spring.factories} registers the loaders, in Spring Boot's own order.
 */
final class SettingsFiles {
    private SettingsFiles() {}

    @Order(1)
    static final class OfProperties extends PropertiesPropertySourceLoader {
        @Override
        public List<PropertySource<?>> load(String name, Resource file, @Nullable Charset encoding) throws IOException {
            return encoding != null || String.valueOf(file.getFilename()).endsWith(".xml")
                    ? super.load(name, file, encoding) : super.load(name, inUtf8(file), StandardCharsets.UTF_8);
        }
    }

    @Order(2)
    static final class OfYaml extends YamlPropertySourceLoader {
        @Override
        public List<PropertySource<?>> load(String name, Resource file) throws IOException {
            return super.load(name, inUtf8(file));
        }
    }

    private static Resource inUtf8(Resource resource) throws IOException {
        if (!resource.isFile()) {
            return resource;
        }
        File file = resource.getFile();
        try {
            return new ByteArrayResource(TextFile.readExact(file.toPath()).getBytes(StandardCharsets.UTF_8)) {
                @Override
                public File getFile() {
                    return file;
                }

                @Override
                public String getDescription() {
                    return resource.getDescription();
                }
            };
        } catch (IOException e) {
            throw new InvalidSettingException(
                    "The settings in " + file.getAbsolutePath() + " cannot be read: " + TextFile.reason(e) + ".");
        }
    }
}
