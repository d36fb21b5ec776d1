package io.distsync.soak;

import java.util.List;
import java.util.stream.Stream;

/** The observations without which a run would pass although it has not tested contention, staged appends, the large map or expiries. */
final class Coverage {

    static final String TURNS = "turns on the contended state";
    static final String STAGED = "staged appends that committed";
    static final String ROLLED_BACK = "staged appends that rolled back";
    static final String LARGE_WRITES = "commits to the large map";
    static final String LARGE_COPIES = "copies of the large map that equalled the store";
    static final String EXPIRIES = "awaited expiries that arrived";
    static final String EXTENSIONS = "extended times to live";
    static final String BURSTS = "bursts of expiries while idle";

    private Coverage() {}

    /** Returns the observations that the load still lacks. */
    static List<String> missing(Plan.Mode mode, EventCounts observations) {
        Stream<String> staged = mode == Plan.Mode.POSTGRESQL ? Stream.of(STAGED, ROLLED_BACK) : Stream.empty();
        return absent(Stream.concat(Stream.of(TURNS, LARGE_WRITES, EXPIRIES, EXTENSIONS), staged), observations);
    }

    /** Returns the observations that an idle phase should have made. */
    static List<String> missingWhileIdle(EventCounts observations) {
        return absent(Stream.of(LARGE_COPIES, BURSTS), observations);
    }

    private static List<String> absent(Stream<String> needed, EventCounts observations) {
        return needed.filter(kind -> observations.of(kind, EventCounts.Result.DONE) == 0)
                .toList();
    }
}
