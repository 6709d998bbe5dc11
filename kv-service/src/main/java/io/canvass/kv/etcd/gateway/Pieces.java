package io.canvass.kv.etcd.gateway;

import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/** Cuts output into direct buffers of limited size, so that a large response needs no heap. */
final class Pieces extends OutputStream {
    static final int PIECE_BYTES = 64 << 10;

    /** Most responses fit. */
    private static final int FIRST_BYTES = 512;

    private final ByteBufAllocator allocator;
    private final Consumer<ByteBuf> full;
    private ByteBuf piece;

    private Pieces(ByteBufAllocator allocator, Consumer<ByteBuf> full) {
        this.allocator = allocator;
        this.full = full;
        piece = allocator.directBuffer(FIRST_BYTES, PIECE_BYTES);
    }

    /** The caller must release the result. */
    static List<ByteBuf> of(ByteBufAllocator allocator, Consumer<OutputStream> content) {
        List<ByteBuf> pieces = new ArrayList<>(1);
        try {
            pieces.add(passingOn(allocator, content, pieces::add));
            return pieces;
        } catch (RuntimeException | Error e) {
            pieces.forEach(ByteBuf::release);
            throw e;
        }
    }

    /**
     * Returns the last piece, so content that fails is never complete.
     *
     * @param full takes over each of the other pieces
     */
    static ByteBuf passingOn(ByteBufAllocator allocator, Consumer<OutputStream> content, Consumer<ByteBuf> full) {
        Pieces out = new Pieces(allocator, full);
        try {
            content.accept(out);
            return out.piece;
        } catch (RuntimeException | Error e) {
            out.piece.release();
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
            if (piece.maxWritableBytes() == 0) {
                ByteBuf filled = piece;
                piece = allocator.directBuffer(PIECE_BYTES, PIECE_BYTES);
                full.accept(filled);
            }
            int part = Math.min(length - done, piece.maxWritableBytes());
            piece.writeBytes(bytes, offset + done, part);
            done += part;
        }
    }
}
