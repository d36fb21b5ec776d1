package io.distsync.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The outer layer of a backup file: a signature, the number of the format, and frames up to an empty one. A frame has a length, that
 * many bytes, and a checksum. Each checksum covers the file from its start, so frames cannot be dropped, swapped or mixed.
 */
final class Frames {

    static final int FORMAT = 1;

    /** As in PNG, the first byte and the line endings reveal a transfer as text. */
    private static final byte[] SIGNATURE = {(byte) 0x89, 'd', 'i', 's', 't', 's', 'y', 'n', 'c', '\r', '\n', '\n'};

    private static final int MAX_LENGTH = 64 * 1024;

    private Frames() {}

    /** Splits a stream into frames. */
    static final class Output extends OutputStream {

        private final OutputStream out;
        private final CRC32C checksum = new CRC32C();
        private final ByteBuffer frame = ByteBuffer.allocate(MAX_LENGTH + 2 * Integer.BYTES);
        private long written;

        Output(OutputStream out) throws IOException {
            this.out = out;
            frame.put(SIGNATURE).putInt(FORMAT);
            checksum.update(frame.array(), 0, frame.position());
            send();
        }

        @Override
        public void write(int value) throws IOException {
            frame.put((byte) value);
            if (length() == MAX_LENGTH) {
                endFrame();
            }
        }

        @Override
        public void write(byte[] bytes, int offset, int count) throws IOException {
            for (int done = 0; done < count; ) {
                int piece = Math.min(count - done, MAX_LENGTH - length());
                frame.put(bytes, offset + done, piece);
                done += piece;
                if (length() == MAX_LENGTH) {
                    endFrame();
                }
            }
        }

        void finish() throws IOException {
            if (length() > 0) {
                endFrame();
            }
            endFrame();
            out.flush();
        }

        long written() {
            return written;
        }

        private int length() {
            return frame.position() - Integer.BYTES;
        }

        private void endFrame() throws IOException {
            frame.putInt(0, length());
            checksum.update(frame.array(), 0, frame.position());
            frame.putInt((int) checksum.getValue());
            send();
        }

        private void send() throws IOException {
            out.write(frame.array(), 0, frame.position());
            written += frame.position();
            frame.position(Integer.BYTES);
        }
    }

    /** Joins the frames of a file. It returns no byte before it has checked the frame, and ends only at the empty frame. */
    static final class Input extends InputStream {

        private final FileChannel channel;
        private final Path path;
        private final CRC32C checksum = new CRC32C();
        private final ByteBuffer frame = ByteBuffer.allocate(MAX_LENGTH + Integer.BYTES);
        private long offset;
        private boolean ended;

        Input(FileChannel channel, Path path) throws IOException {
            this.channel = channel;
            this.path = path;
            int length = (int) Math.min(SIGNATURE.length, channel.size());
            fill(length);
            if (!Arrays.equals(frame.array(), 0, length, SIGNATURE, 0, length)) {
                throw invalid(
                        "is not a distsync backup; if it is one, it was compressed, encoded or transferred as text");
            }
            checksum.update(SIGNATURE);
            int format = readCheckedInt();
            if (format != FORMAT) {
                throw format > FORMAT
                        ? invalid("has format " + format + ", but this release reads format " + FORMAT
                                + "; upgrade distsync")
                        : damaged();
            }
        }

        @Override
        public int read() throws IOException {
            return hasNext() ? frame.get() & 0xFF : -1;
        }

        @Override
        public int read(byte[] bytes, int start, int count) throws IOException {
            if (count == 0) {
                return 0;
            }
            if (!hasNext()) {
                return -1;
            }
            int piece = Math.min(count, frame.remaining());
            frame.get(bytes, start, piece);
            return piece;
        }

        /** Checks that neither the frames nor the file continue. */
        void requireEnd() throws IOException {
            if (hasNext()) {
                throw damaged();
            }
            if (channel.size() > offset) {
                throw invalid("has " + (channel.size() - offset) + " further bytes after the end of the backup");
            }
        }

        long offset() {
            return offset;
        }

        InvalidBackupException damaged() {
            return invalid("is damaged before byte " + offset + "; use another copy");
        }

        private InvalidBackupException invalid(String problem) {
            return new InvalidBackupException("the file " + path + " " + problem);
        }

        private boolean hasNext() throws IOException {
            if (!frame.hasRemaining() && !ended) {
                int length = readCheckedInt();
                if (length < 0 || length > MAX_LENGTH) {
                    throw damaged();
                }
                fill(length + Integer.BYTES);
                checksum.update(frame.array(), 0, length);
                if (frame.getInt(length) != (int) checksum.getValue()) {
                    throw damaged();
                }
                frame.limit(length);
                ended = length == 0;
            }
            return !ended;
        }

        private int readCheckedInt() throws IOException {
            fill(Integer.BYTES);
            checksum.update(frame.array(), 0, Integer.BYTES);
            return frame.getInt();
        }

        private void fill(int length) throws IOException {
            frame.clear().limit(length);
            while (frame.hasRemaining()) {
                if (channel.read(frame, offset + frame.position()) < 0) {
                    throw invalid("is truncated after " + channel.size()
                            + " bytes; the backup or its transfer did not finish");
                }
            }
            offset += length;
            frame.flip();
        }
    }
}
