package io.distsync.backup;

import io.distsync.backend.Entry;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The order in which a store without snapshots is read. A counter must be read after the topics that use its numbers, or it would
 * hand them out again after a restore. Counters can have any name, so each pass takes topics that look more like one.
 */
enum CopyPass {
    OTHER,
    MAP_WITH_INTEGERS,
    INTEGER_STATE,
    COUNTER;

    private static final String COUNTER_PREFIX = "counter:";
    private static final Pattern INTEGER = Pattern.compile("-?[0-9]+");
    private static final int MAX_INTEGER_BYTES = 20;

    /** Returns the prefix of the topics that this pass lists. */
    String prefix() {
        return this == COUNTER ? COUNTER_PREFIX : "";
    }

    /** Returns whether the name alone allows a topic to belong to this pass. */
    boolean admits(String topic) {
        return topic.startsWith(COUNTER_PREFIX) == (this == COUNTER);
    }

    static CopyPass of(String topic, Opening opening) {
        List<Entry> firstEntries = opening.page().entries();
        if (COUNTER.admits(topic)) {
            return COUNTER;
        } else if (firstEntries.isEmpty() && opening.options().idleMillis() == Long.MAX_VALUE) {
            return INTEGER_STATE; // It may be a deleted counter. The many empty topics of locks have an idle time.
        } else if (firstEntries.stream().noneMatch(CopyPass::isInteger)) {
            return OTHER;
        }
        return firstEntries.size() == 1 && firstEntries.get(0).key().isEmpty() ? INTEGER_STATE : MAP_WITH_INTEGERS;
    }

    private static boolean isInteger(Entry entry) {
        byte[] value = entry.payload().bytes();
        return value.length <= MAX_INTEGER_BYTES
                && INTEGER.matcher(new String(value, StandardCharsets.US_ASCII)).matches();
    }
}
