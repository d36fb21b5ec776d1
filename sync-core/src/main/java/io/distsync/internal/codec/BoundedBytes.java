package io.distsync.internal.codec;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import tools.jackson.core.exc.JacksonIOException;

/** Collects the blocks that a generator writes, and fails above a size. */
final class BoundedBytes extends ByteArrayOutputStream {

    private final long limit;
    private boolean hasOverflowed;

    BoundedBytes(long limit) {
        super(256);
        this.limit = limit;
    }

    @Override
    public synchronized void write(byte[] source, int offset, int length) {
        hasOverflowed |= (long) count + length > limit;
        if (hasOverflowed) {
            throw JacksonIOException.construct(new IOException("the output exceeds " + limit + " bytes"));
        }
        super.write(source, offset, length);
    }

    synchronized boolean hasOverflowed() {
        return hasOverflowed;
    }
}
