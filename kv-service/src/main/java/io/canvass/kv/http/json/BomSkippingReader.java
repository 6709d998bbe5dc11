package io.canvass.kv.http.json;

import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;

/** Skips the byte order mark that some editors write and JSON parsers reject. Not thread-safe. */
final class BomSkippingReader extends FilterReader {
    private static final char MARK = '\uFEFF';

    private boolean begun;

    BomSkippingReader(Reader text) {
        super(text);
    }

    @Override
    public int read() throws IOException {
        int first = super.read();
        boolean marked = !begun && first == MARK;
        begun = true;
        return marked ? super.read() : first;
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        if (begun || length == 0) {
            return super.read(target, offset, length);
        }
        int first = read();
        if (first < 0) {
            return -1;
        }
        target[offset] = (char) first;
        return 1;
    }
}
