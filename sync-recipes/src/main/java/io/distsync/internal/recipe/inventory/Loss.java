package io.distsync.internal.recipe.inventory;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distsync.backend.Check;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.TopicOptions;
import io.distsync.version.Version;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The latest loss of data that a node has detected. It is stored as a text such as {@code "open MILLIS NODE EVIDENCE"}, which does not
 * depend on the application's codec.
 */
public record Loss(Instant detected, String node, String evidence, boolean acknowledged) {

    /** A backup omits this topic, and a restore ignores it in the target. */
    static final String TOPIC = "sync.restore";

    static final String KEY = "loss";

    private static final Pattern TEXT = Pattern.compile("\"(open|acknowledged) (\\d{1,18}) (\\S*) (.*)\"");

    static CompletionStage<Page> read(StoreAdmin admin) {
        return admin.peek(TOPIC, Selection.keys(KEY), StoreAccess.PAGE_BYTES);
    }

    static Optional<Loss> in(Page page) {
        return page.entries().stream()
                .findAny()
                .map(entry -> parse(new String(entry.payload().bytes(), UTF_8)));
    }

    private static Loss parse(String stored) {
        Matcher text = TEXT.matcher(stored);
        if (!text.matches()) {
            return new Loss(Instant.EPOCH, "unknown", "this release cannot read the record of the loss", false);
        }
        return new Loss(
                Instant.ofEpochMilli(Long.parseLong(text.group(2))),
                text.group(3),
                text.group(4),
                !text.group(1).equals("open"));
    }

    /** Stores this record, and returns false if the stored one has changed since the page was read. */
    boolean replace(StoreAccess store, Page page) {
        String text = "\"" + (acknowledged ? "acknowledged " : "open ") + detected.toEpochMilli() + " "
                + node.replaceAll("[\\s\\p{Cntrl}\"\\\\]", "_") + " " + evidence + "\"";
        Version read = page.entries().stream().findAny().map(Entry::version).orElse(Version.ABSENT);
        return store.commit(
                TOPIC,
                page.head(),
                TopicOptions.defaults(),
                List.of(Check.versionIs(KEY, read)),
                List.of(Mutation.put(KEY, Payload.ofBytes(text.getBytes(UTF_8)))));
    }

    boolean isOpen() {
        return !acknowledged;
    }

    /** Returns the facts for operators. */
    public Map<String, Object> details() {
        return new TreeMap<>(Map.of("detected", detected.toString(), "node", node, "evidence", evidence));
    }

    /** States the loss, its effect and the remedy. */
    public String problem() {
        return "The store has lost data: " + evidence + " (detected at " + detected + "). Keep the earlier backups."
                + " Even after a restore, new backups are refused until an operator acknowledges the loss, under 'losses' in the console or the endpoint syncadmin.";
    }
}
