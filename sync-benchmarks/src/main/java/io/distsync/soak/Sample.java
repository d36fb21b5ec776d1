package io.distsync.soak;

import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The resource use at one moment.
 *
 * @param second the seconds since the start
 * @param operations the number of operations so far
 * @param use the resources that this mode has, and that could be measured at that moment
 */
record Sample(long second, long operations, Map<Resource, Long> use) {

    static final double MEGABYTE = 1 << 20;

    static final String HEADER = Stream.of(Resource.values())
            .map(resource -> resource.name().toLowerCase(Locale.ROOT))
            .collect(Collectors.joining(",", "second,operations,", ""));

    String csv() {
        return Stream.of(Resource.values())
                .map(resource -> Objects.toString(use.get(resource), ""))
                .collect(Collectors.joining(",", second + "," + operations + ",", ""));
    }
}
