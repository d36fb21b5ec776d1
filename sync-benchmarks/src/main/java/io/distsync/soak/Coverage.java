package io.distsync.soak;

import java.util.List;
import java.util.stream.Stream;

/** The observations without which a run would pass although it has not tested contention or staged appends. */
final class Coverage {

    static final String TURNS = "turns on the contended state";
    static final String STAGED = "staged appends that committed";
    static final String ROLLED_BACK = "staged appends that rolled back";

    private Coverage() {}

    /** Returns the observations that a run still lacks. */
    static List<String> missing(Plan.Mode mode, EventCounts observations) {
        Stream<String> needed = mode == Plan.Mode.POSTGRESQL ? Stream.of(TURNS, STAGED, ROLLED_BACK) : Stream.of(TURNS);
        return needed.filter(kind -> observations.of(kind, EventCounts.Result.DONE) == 0)
                .toList();
    }
}
