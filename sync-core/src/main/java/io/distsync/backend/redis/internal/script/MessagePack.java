package io.distsync.backend.redis.internal.script;

import io.distsync.backend.support.MalformedDataException;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The subset of MessagePack (github.com/msgpack/msgpack, spec.md) that the log uses: arrays of strings. */
final class MessagePack {

    private MessagePack() {}

    /** Encodes an array of strings in pieces, so that selected strings can be separate script arguments. */
    static final class Pieces {

        private final List<byte[]> pieces = new ArrayList<>();
        private final ByteArrayOutputStream current = new ByteArrayOutputStream();

        /** @param texts the length of the array */
        Pieces(int texts) {
            this(new byte[0], texts);
        }

        /** @param prefix the bytes that precede the array in the first piece */
        Pieces(byte[] prefix, int texts) {
            current.writeBytes(prefix);
            if (texts < 16) {
                current.write(0x90 | texts);
            } else {
                current.write(0xDC);
                current.write(texts >> 8);
                current.write(texts);
            }
        }

        void add(byte[] text) {
            addHeader(text.length);
            current.writeBytes(text);
        }

        /** Adds a string as a separate piece and returns the index of that piece. */
        int addAsPiece(byte[] text) {
            addHeader(text.length);
            pieces.add(current.toByteArray());
            current.reset();
            pieces.add(text);
            return pieces.size() - 1;
        }

        /** Ends the array and returns all pieces. */
        List<byte[]> end() {
            if (current.size() > 0) {
                pieces.add(current.toByteArray());
            }
            return pieces;
        }

        int count() {
            return pieces.size();
        }

        private void addHeader(int length) {
            if (length < 32) {
                current.write(0xA0 | length);
            } else if (length < 256) {
                current.write(0xD9);
                current.write(length);
            } else if (length < 65_536) {
                current.write(0xDA);
                current.write(length >> 8);
                current.write(length);
            } else {
                current.write(0xDB);
                for (int shift = 24; shift >= 0; shift -= 8) {
                    current.write(length >> shift);
                }
            }
        }
    }

    /** Reads an array of strings. Invalid input causes a {@link MalformedDataException}. */
    record Reader(ByteBuffer in) {

        /** Reads the array header and returns the number of elements. */
        int array() {
            int type = next();
            return (type & 0xF0) == 0x90 ? type & 0x0F : type == 0xDC ? length(2) : unexpected(type);
        }

        byte[] bytes() {
            int type = next();
            int length = (type & 0xE0) == 0xA0
                    ? type & 0x1F
                    : switch (type) {
                        case 0xD9 -> length(1);
                        case 0xDA -> length(2);
                        case 0xDB -> length(4);
                        default -> unexpected(type);
                    };
            if (length < 0 || length > in.remaining()) {
                throw new MalformedDataException("truncated MessagePack data");
            }
            byte[] bytes = new byte[length];
            in.get(bytes);
            return bytes;
        }

        private int length(int bytes) {
            int length = 0;
            for (int i = 0; i < bytes; i++) {
                length = (length << 8) | next();
            }
            return length;
        }

        private int next() {
            if (!in.hasRemaining()) {
                throw new MalformedDataException("truncated MessagePack data");
            }
            return in.get() & 0xFF;
        }

        private static int unexpected(int type) {
            throw new MalformedDataException("MessagePack type " + Integer.toHexString(type) + " was not expected");
        }
    }
}
