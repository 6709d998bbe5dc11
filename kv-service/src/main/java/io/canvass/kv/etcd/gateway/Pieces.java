package io.canvass.kv.etcd.gateway;

import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;

/** Collects output in direct buffers of limited size, so that a large response needs no heap and is never copied. */
final class Pieces extends OutputStream {
    private static final int PIECE_BYTES = 64 << 10;

    private final ByteBufAllocator allocator;
    private final List<ByteBuf> pieces = new ArrayList<>(1);

    private Pieces(ByteBufAllocator allocator) {
        this.allocator = allocator;
    }

    /** The caller must release the result. */
    static List<ByteBuf> of(ByteBufAllocator allocator, Consumer<OutputStream> content) {
        Pieces out = new Pieces(allocator);
        try {
            content.accept(out);
            return out.pieces;
        } catch (RuntimeException | Error e) {
            out.pieces.forEach(ByteBuf::release);
            throw e;
        }
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        for (int done = 0; done < length; ) {
            if (pieces.isEmpty() || pieces.getLast().maxWritableBytes() == 0) {
                pieces.add(allocator.directBuffer(pieces.isEmpty() ? Math.min(length, PIECE_BYTES) : PIECE_BYTES, PIECE_BYTES));
            }
            int part = Math.min(length - done, pieces.getLast().maxWritableBytes());
            pieces.getLast().writeBytes(bytes, offset + done, part);
            done += part;
        }
    }
}
