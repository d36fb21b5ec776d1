package io.distsync.event.internal.format;

import io.distsync.error.UndecodableStateException;
import io.distsync.internal.message.Text;
import io.distsync.version.Version;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Function;

/** Writes and reads the binary values of an event store. Each value starts with the number of its layout. */
public final class Binary {

    private static final int LAYOUT = 2;

    private Binary() {}

    public static byte[] encode(Consumer<Output> encoder) {
        return encode(128, encoder);
    }

    static byte[] encode(int expectedBytes, Consumer<Output> encoder) {
        Output out = new Output(expectedBytes);
        out.writeByte(LAYOUT);
        encoder.accept(out);
        return Arrays.copyOf(out.bytes, out.size);
    }

    public static <T> T decode(String key, byte[] value, Function<Input, T> decoder) {
        return parse(key, value, in -> {
            int layout = in.readUnsignedByte();
            if (layout != LAYOUT) {
                throw new IllegalArgumentException("unknown layout " + layout);
            }
            return decoder.apply(in);
        });
    }

    /** Reads a part of a value, which has no layout number. */
    static <T> T parse(String key, byte[] part, Function<Input, T> decoder) {
        try {
            return decoder.apply(new Input(ByteBuffer.wrap(part)));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new UndecodableStateException("entry '" + Text.quote(key) + "' of the event store is malformed", e);
        }
    }

    /** Reads the result of {@link io.distsync.CommitBuilder#add}. */
    static long sum(byte[] value) {
        return Long.parseLong(new String(value, StandardCharsets.US_ASCII));
    }

    /** A growing buffer. Unlike the streams of the JDK, it does not lock for each byte. */
    public static final class Output {

        private static final int MAX_NUMBER_BYTES = 10;
        private static final int MAX_CHAR_BYTES = 3;

        private byte[] bytes;
        private int size;

        private Output(int capacity) {
            bytes = new byte[capacity];
        }

        public void writeByte(int value) {
            reserve(1);
            bytes[size++] = (byte) value;
        }

        void writeLong(long value) {
            reserve(Long.BYTES);
            ByteBuffer.wrap(bytes).putLong(size, value);
            size += Long.BYTES;
        }

        /** Writes seven bits per byte, the lowest first. The top bit announces a further byte. */
        public void writeNumber(long value) {
            reserve(MAX_NUMBER_BYTES);
            size = putNumber(bytes, size, value);
        }

        private static int putNumber(byte[] target, int offset, long value) {
            int next = offset;
            long rest = value;
            for (; (rest >>> 7) != 0; rest >>>= 7) {
                target[next++] = (byte) (rest | 0x80);
            }
            target[next] = (byte) rest;
            return next + 1;
        }

        /** Writes the length and each UTF-16 code unit as numbers, which preserves unpaired surrogates. */
        public void writeText(String text) {
            writeNumber(text.length());
            reserve(MAX_CHAR_BYTES * text.length());
            int next = size;
            for (int i = 0; i < text.length(); i++) {
                next = putNumber(bytes, next, text.charAt(i));
            }
            size = next;
        }

        void writeVersion(Version version) {
            writeNumber(version.epoch());
            writeNumber(version.revision());
            writeNumber(version.link());
        }

        void writeBytes(byte[] value) {
            writeNumber(value.length);
            reserve(value.length);
            System.arraycopy(value, 0, bytes, size, value.length);
            size += value.length;
        }

        private void reserve(int count) {
            if (size + count > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(2 * size, size + count));
            }
        }
    }

    /** Reads the values of an {@link Output}. */
    public record Input(ByteBuffer buffer) {

        boolean hasRemaining() {
            return buffer.hasRemaining();
        }

        public int readUnsignedByte() {
            return buffer.get() & 0xFF;
        }

        long readLong() {
            return buffer.getLong();
        }

        public long readNumber() {
            long value = 0;
            for (int shift = 0; ; shift += 7) {
                byte next = buffer.get();
                value |= (next & 0x7FL) << shift;
                if (next >= 0) {
                    return value;
                }
            }
        }

        /** Reads the number of the following items, each of which has at least one byte. */
        int readLength() {
            long length = readNumber();
            if (length < 0 || length > buffer.remaining()) {
                throw new BufferUnderflowException();
            }
            return (int) length;
        }

        public String readText() {
            char[] text = new char[readLength()];
            for (int i = 0; i < text.length; i++) {
                text[i] = (char) readNumber();
            }
            return new String(text);
        }

        Version readVersion() {
            return new Version(readNumber(), readNumber(), readNumber());
        }

        byte[] readBytes() {
            byte[] value = new byte[readLength()];
            buffer.get(value);
            return value;
        }
    }
}
