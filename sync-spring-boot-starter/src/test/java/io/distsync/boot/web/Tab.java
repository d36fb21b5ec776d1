package io.distsync.boot.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A page with an {@code EventSource}, which parses a stream as the HTML standard prescribes. Thread-safe. */
final class Tab {

    private final Consumer<JsonNode> onMessage;
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final StringBuilder data = new StringBuilder();
    private final Map<String, JsonNode> entries = new TreeMap<>();
    private final List<JsonNode> messages = new ArrayList<>();
    private final List<String> statuses = new ArrayList<>();
    private String type = "";
    private String pendingId = "";
    private String id = "";
    private int comments;

    Tab() {
        this(message -> {});
    }

    Tab(Consumer<JsonNode> onMessage) {
        this.onMessage = onMessage;
    }

    /** Receives the body of a response until it ends. */
    void receive(InputStream body) {
        byte[] buffer = new byte[16_384];
        try {
            for (int length = body.read(buffer); length >= 0; length = body.read(buffer)) {
                receive(buffer, length);
            }
        } catch (IOException closed) {
            // The test or the server has closed the connection.
        }
    }

    synchronized void receive(byte[] bytes, int length) {
        received.write(bytes, 0, length);
        for (int i = 0; i < length; i++) {
            if (bytes[i] == '\n' || bytes[i] == '\r') {
                onLine(line.toString(UTF_8));
                line.reset();
            } else {
                line.write(bytes[i]);
            }
        }
    }

    /** Drops an incomplete event, and returns the header for the next connection. */
    synchronized @Nullable String disconnect() {
        line.reset();
        data.setLength(0);
        type = "";
        pendingId = id;
        return id.isEmpty() ? null : id;
    }

    private void onLine(String text) {
        String value = text.substring(text.indexOf(':') + 1);
        if (text.isEmpty()) {
            dispatch();
        } else if (text.startsWith(":")) {
            comments += value.isEmpty() ? 1 : 0;
        } else if (text.startsWith("data:")) {
            data.append(value).append('\n');
        } else if (text.startsWith("event:")) {
            type = value;
        } else if (text.startsWith("id:")) {
            pendingId = value;
        } else if (!text.matches("retry:\\d+")) {
            throw new AssertionError("unknown field: " + text);
        }
    }

    private void dispatch() {
        id = pendingId;
        if (type.equals("status")) {
            statuses.add(data.toString().strip());
        } else if (type.isEmpty() && !data.isEmpty()) {
            apply(JsonMapper.shared().readTree(data.toString()));
        }
        data.setLength(0);
        type = "";
    }

    private void apply(JsonNode message) {
        if (message.get("reset").asBoolean()) {
            entries.clear();
        }
        for (JsonNode change : message.has("changes") ? message.get("changes") : List.of(message)) {
            String key = change.path("key").asString("");
            if (change.get("present").asBoolean()) {
                entries.put(key, change);
            } else {
                entries.remove(key);
            }
        }
        messages.add(message);
        onMessage.accept(message);
    }

    /** Returns one member of each entry as text. A state has the empty key. */
    synchronized Map<String, String> column(String member) {
        Map<String, String> column = new TreeMap<>();
        entries.forEach((key, change) -> {
            JsonNode node = change.get(member);
            column.put(key, node.isString() ? node.asString() : node.toString());
        });
        return column;
    }

    Map<String, String> values() {
        return column("value");
    }

    /** Returns each message in a short form, such as {@code reset a=1 b=2} or {@code a=3 -b}. */
    synchronized List<String> messages() {
        return messages.stream().map(Tab::describe).toList();
    }

    private static String describe(JsonNode message) {
        List<JsonNode> changes = new ArrayList<>(message.path("earlier").values());
        changes.addAll(message.has("changes") ? message.get("changes").values() : List.of(message));
        List<String> words = new ArrayList<>();
        for (JsonNode change : changes) {
            JsonNode value = change.get("value");
            words.add((change.get("present").asBoolean() ? "" : "-")
                    + change.path("key").asString("")
                    + (value.isNull() ? "" : "=" + value.asString(value.toString())));
        }
        if (message.get("reset").asBoolean()) {
            words.sort(null);
            words.add(0, "reset");
        }
        return String.join(" ", words);
    }

    synchronized List<String> statuses() {
        return List.copyOf(statuses);
    }

    synchronized String id() {
        return id;
    }

    /** Returns the number of empty comments, which are the keep-alives. */
    synchronized int comments() {
        return comments;
    }

    synchronized String text() {
        return received.toString(UTF_8);
    }
}
