package io.canvass.kv.node.maintenance.backup.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Predicate;

/** A folder whose methods a test overrides. */
public class FaultyDestination implements Destination {
    private final Destination folder;

    public FaultyDestination(Path folder) {
        this.folder = new FolderDestination(folder, 0);
    }

    @Override
    public String locate(String name) {
        return folder.locate(name);
    }

    @Override
    public Map<String, Long> list(String prefix, int limit) throws IOException {
        return folder.list(prefix, limit);
    }

    @Override
    public void write(String name, long maxBytes, Content content) throws IOException {
        folder.write(name, maxBytes, content);
    }

    @Override
    public InputStream read(String name) throws IOException {
        return folder.read(name);
    }

    @Override
    public void delete(String name) throws IOException {
        folder.delete(name);
    }

    @Override
    public void discardUnfinished(Predicate<String> names) throws IOException {
        folder.discardUnfinished(names);
    }

    @Override
    public void close() {}
}
