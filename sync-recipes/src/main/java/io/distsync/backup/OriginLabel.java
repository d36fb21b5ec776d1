package io.distsync.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distsync.backend.Entry;
import io.distsync.backend.Payload;
import io.distsync.backend.TopicOptions;
import io.distsync.version.Version;
import java.util.List;

/** The stored form of a {@link BackupOrigin}. It is a discarded first topic, so it needs no format of its own. */
final class OriginLabel {

    private static final Item.Start START =
            new Item.Start("sync.backups:origin", TopicOptions.defaults(), Version.ABSENT);

    private static final String APPLICATION = "application";
    private static final String STORE = "store";

    private OriginLabel() {}

    static List<Item> items(BackupOrigin origin) {
        return List.of(START, put(APPLICATION, origin.application()), put(STORE, origin.store()));
    }

    private static Item put(String key, String name) {
        return new Item.Put(new Entry(key, Payload.ofBytes(name.getBytes(UTF_8)), Version.ABSENT, null), null);
    }

    static boolean startsWith(Item.Start start) {
        return start.topic().equals(START.topic());
    }

    /** Adds an entry of the label to the origin. A later release may write further keys. */
    static BackupOrigin add(BackupOrigin origin, Entry entry) {
        String name = new String(entry.payload().bytes(), UTF_8);
        return switch (entry.key()) {
            case APPLICATION -> new BackupOrigin(name, origin.store());
            case STORE -> new BackupOrigin(origin.application(), name);
            default -> origin;
        };
    }
}
