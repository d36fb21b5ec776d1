package io.distsync.soak;

import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** The use of a resource in the two halves of a run. */
record Level(Resource resource, double first, double second) {

    /** Compares two halves. The last sample of each is from its idle phase, and has every resource of the mode. */
    static List<Level> of(List<Sample> firstHalf, List<Sample> secondHalf) {
        return firstHalf.get(firstHalf.size() - 1).use().keySet().stream()
                .sorted()
                .map(resource -> new Level(resource, use(resource, firstHalf), use(resource, secondHalf)))
                .toList();
    }

    private static double use(Resource resource, List<Sample> half) {
        return resource.inUnit(half.stream()
                .skip(resource == Resource.DISK ? 0 : half.size() - 1)
                .map(sample -> sample.use().get(resource))
                .filter(Objects::nonNull)
                .max(Long::compare)
                .orElseThrow(() -> new IllegalStateException("No sample has the " + resource.label())));
    }

    boolean holds() {
        return second <= resource.limit(first);
    }

    String row() {
        return String.format(
                Locale.ROOT,
                "| %s | %,.0f → %,.0f | %,.0f | %s |",
                resource.label(),
                first,
                second,
                resource.limit(first),
                holds() ? "level" : "**grows**");
    }
}
