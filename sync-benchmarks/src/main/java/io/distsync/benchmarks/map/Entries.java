package io.distsync.benchmarks.map;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The topics, keys and values of the measurements. */
final class Entries {

    /** The size of a value as JSON. */
    static final int VALUE_BYTES = 100;

    static final Topic<String> LOADED = Topic.of("loaded", String.class);
    static final Topic<String> HANDLED = Topic.of("handled", String.class);
    static final Topic<String> EXPIRING = Topic.of("expiring", String.class);
    static final Set<String> TOPICS = Set.of(LOADED.name(), HANDLED.name(), EXPIRING.name());

    /** The format that a service uses by default. */
    static final PayloadFormat<String> FORMAT = Codec.json().format(String.class);

    private static final int LARGEST_COMMIT = 256;

    private Entries() {}

    /** Returns keys that sort like their numbers. */
    static String key(int number) {
        return "key-" + (100_000_000 + number);
    }

    /** Returns a value that differs for each number. */
    static String value(long number) {
        String digits = Long.toString(number);
        return digits + "v".repeat(VALUE_BYTES - "\"\"".length() - digits.length());
    }

    /** Writes the entries from the first number up to the second one, in large commits. Each commit obtains its own lease. */
    static void fill(SyncMap<String> map, int from, int to, Supplier<LeaseOptions> leases) {
        for (int first = from; first < to; first += LARGEST_COMMIT) {
            IntStream numbers = IntStream.range(first, Math.min(to, first + LARGEST_COMMIT));
            LeaseOptions lease = leases.get();
            map.commit(commit -> numbers.forEach(number -> commit.put(key(number), value(number), lease)));
        }
    }
}
