package io.distsync.backend.redis.internal.script;

import io.distsync.backend.support.MalformedDataException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The subset of MessagePack (github.com/msgpack/msgpack, spec.md) that the log uses: arrays of strings. */
final class MessagePack {

    private MessagePack() {}

    /** Encodes arrays of strings. It keeps the strings until the end, so that each is copied once. */
    static final class Writer {

        private final List<byte[]> pieces = new ArrayList<>();
        private int size;

        /** Begins an array of this many strings. */
        Writer array(int texts) {
            return raw(texts < 16 ? new byte[] {(byte) (0x90 | texts)} : header(0xDC, texts, 2));
        }

        Writer add(byte[] text) {
            int length = text.length;
            if (length < 32) {
                raw(new byte[] {(byte) (0xA0 | length)});
            } else if (length < 256) {
                raw(header(0xD9, length, 1));
            } else {
                raw(length < 65_536 ? header(0xDA, length, 2) : header(0xDB, length, 4));
            }
            return raw(text);
        }

        /** Adds bytes without encoding them. */
        Writer raw(byte[] bytes) {
            pieces.add(bytes);
            size += bytes.length;
            return this;
        }

        byte[] toBytes() {
            ByteBuffer all = ByteBuffer.allocate(size);
            pieces.forEach(all::put);
            return all.array();
        }

        private static byte[] header(int type, int length, int lengthBytes) {
            byte[] header = new byte[1 + lengthBytes];
            header[0] = (byte) type;
            for (int i = 0; i < lengthBytes; i++) {
                header[lengthBytes - i] = (byte) (length >> (8 * i));
            }
            return header;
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
