package io.distsync.internal.codec;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Collects the output of a generator, and fails above a size. */
final class BoundedBytes extends OutputStream {

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
    private final long limit;
    private boolean hasOverflowed;

    BoundedBytes(long limit) {
        this.limit = limit;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        hasOverflowed |= (long) bytes.size() + length > limit;
        if (hasOverflowed) {
            throw new IOException("the output exceeds " + limit + " bytes");
        }
        bytes.write(source, offset, length);
    }

    boolean hasOverflowed() {
        return hasOverflowed;
    }

    byte[] toByteArray() {
        return bytes.toByteArray();
    }
}
