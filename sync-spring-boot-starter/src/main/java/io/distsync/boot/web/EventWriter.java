package io.distsync.boot.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distsync.version.Version;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.HexFormat;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Formats server-sent events. A message has one line for each change, so it can leave in pieces. A browser delivers a message only
 * after its last line, and drops the pieces if the connection ends before.
 *
 * <p>The script {@code follow.js} needs the timing of the stream. Comments carry it, because some clients would take an event of a
 * new type for a message.
 */
final class EventWriter {

    private static final int PIECE_BYTES = 16 * 1024;

    private final boolean isMap;
    private final Function<Object, byte[]> json;
    private ByteArrayOutputStream out = new ByteArrayOutputStream(0);

    private boolean inMessage;
    private int changes;

    /** The newest change of a state, which becomes the body of the message unless another follows. */
    private byte[] latest = {};

    EventWriter(boolean isMap, Function<Object, byte[]> json) {
        this.isMap = isMap;
        this.json = json;
    }

    boolean isInMessage() {
        return inMessage;
    }

    /** @param reset whether the message replaces everything that the browser has */
    void begin(boolean reset) {
        inMessage = true;
        changes = 0;
        write("data:{\"reset\":" + reset + (isMap ? ",\"changes\":[\n" : ",\n"));
    }

    /** Adds a change to the message. Writes nothing if the value cannot be encoded. */
    void change(String key, boolean present, @Nullable Object value, Version version) {
        byte[] members = members(key, present, value, version);
        if (isMap) {
            element(changes == 0 ? "" : ",", members);
        } else {
            if (changes > 0) {
                element(changes == 1 ? "\"earlier\":[" : ",", latest);
            }
            latest = members;
        }
        changes++;
    }

    private byte[] members(String key, boolean present, @Nullable Object value, Version version) {
        StringBuilder text = new StringBuilder();
        if (isMap) {
            appendEscaped(key, text.append("\"key\":\"")).append("\",");
        }
        text.append("\"present\":" + present + ",\"version\":\"" + version + "\",\"value\":");
        ByteArrayOutputStream members = new ByteArrayOutputStream();
        members.writeBytes(text.toString().getBytes(UTF_8));
        members.writeBytes(value == null ? "null".getBytes(UTF_8) : onOneLine(json.apply(value)));
        return members.toByteArray();
    }

    /** The application's mapper might alter a key, and UTF-8 cannot represent an unpaired surrogate. */
    private static StringBuilder appendEscaped(String key, StringBuilder text) {
        for (int i = 0; i < key.length(); i++) {
            char next = key.charAt(i);
            if (next < ' ' || next == '"' || next == '\\' || Character.isSurrogate(next)) {
                text.append("\\u").append(HexFormat.of().toHexDigits(next));
            } else {
                text.append(next);
            }
        }
        return text;
    }

    /** JSON escapes the line breaks in strings, so the remaining ones are indentation. */
    private static byte[] onOneLine(byte[] json) {
        for (int i = 0; i < json.length; i++) {
            if (json[i] == '\n' || json[i] == '\r') {
                json[i] = ' ';
            }
        }
        return json;
    }

    private void element(String before, byte[] members) {
        write("data:" + before + "{");
        out.writeBytes(members);
        write("}\n");
    }

    /** @param id the empty id makes the browser reconnect without one */
    void end(String id, long millis) {
        write(isMap ? "data:]" : changes > 1 ? "data:]," : "data:");
        out.writeBytes(latest);
        write("}\nid:" + id + "\n");
        time(millis);
        write("\n");
        latest = new byte[0];
        inMessage = false;
    }

    /** Ends an unfinished message with a type to which no page listens. */
    void discard() {
        if (inMessage) {
            write("event:discarded\n\n");
            latest = new byte[0];
            inMessage = false;
        }
    }

    void status(String status) {
        write("event:status\ndata:" + status + "\n\n");
    }

    /** Replaces the browser's id without a message. */
    void id(String id) {
        write("id:" + id + "\n\n");
    }

    void retry(long millis) {
        write("retry:" + millis + "\n\n");
    }

    /** Begins the stream. */
    void announce(Duration keepAlive) {
        write(":keep-alive=" + keepAlive.toMillis() + "\n");
        time(0);
    }

    /** Announces the end of a healthy stream. */
    void expired() {
        write(":expired=true\n\n");
    }

    void keepAlive(long millis) {
        time(millis);
        write(inMessage ? ":\n" : ":\n\n");
    }

    /** Writes the age of the stream, from which a client can tell how long the network has buffered the preceding bytes. */
    private void time(long millis) {
        write(":time=" + millis + "\n");
    }

    private void write(String text) {
        out.writeBytes(text.getBytes(UTF_8));
    }

    boolean isFull() {
        return out.size() >= PIECE_BYTES;
    }

    /** Removes the written bytes, and releases their buffer. */
    byte[] take() {
        byte[] piece = out.toByteArray();
        out = new ByteArrayOutputStream(0);
        return piece;
    }
}
