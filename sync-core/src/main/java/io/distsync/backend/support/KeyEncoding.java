package io.distsync.backend.support;

/**
 * Encodes keys as CESU-8 (Unicode Technical Report 26), which applies UTF-8 to each UTF-16 code unit separately. Every
 * Java string survives a round trip, and the bytes sort like the strings. Text without surrogates is plain UTF-8.
 */
public final class KeyEncoding {

    private KeyEncoding() {}

    /** Encodes a string. */
    public static byte[] encode(String text) {
        int length = text.length();
        int size = 0;
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            size += c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
        }
        byte[] bytes = new byte[size];
        int offset = 0;
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                bytes[offset++] = (byte) c;
            } else if (c < 0x800) {
                bytes[offset++] = (byte) (0xC0 | (c >> 6));
                bytes[offset++] = (byte) (0x80 | (c & 0x3F));
            } else {
                bytes[offset++] = (byte) (0xE0 | (c >> 12));
                bytes[offset++] = (byte) (0x80 | ((c >> 6) & 0x3F));
                bytes[offset++] = (byte) (0x80 | (c & 0x3F));
            }
        }
        return bytes;
    }

    /**
     * Decodes the result of {@link #encode}.
     *
     * @throws MalformedDataException if a lead byte is invalid or a sequence is truncated
     */
    public static String decode(byte[] bytes) {
        StringBuilder text = new StringBuilder(bytes.length);
        int offset = 0;
        while (offset < bytes.length) {
            int lead = bytes[offset] & 0xFF;
            int continuationBytes = lead < 0x80 ? 0 : (lead & 0xE0) == 0xC0 ? 1 : (lead & 0xF0) == 0xE0 ? 2 : -1;
            if (continuationBytes < 0 || offset + continuationBytes >= bytes.length) {
                throw new MalformedDataException("a key is not valid CESU-8 at byte " + offset);
            }
            int c = continuationBytes == 0 ? lead : continuationBytes == 1 ? lead & 0x1F : lead & 0x0F;
            for (int i = 1; i <= continuationBytes; i++) {
                c = (c << 6) | (bytes[offset + i] & 0x3F);
            }
            text.append((char) c);
            offset += continuationBytes + 1;
        }
        return text.toString();
    }
}
