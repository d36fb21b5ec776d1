package io.distsync.benchmarks.cache;

import java.util.ArrayList;
import java.util.List;

/**
 * Runs the cache benchmarks and prints their results. The arguments select any of {@code hits}, {@code writes}, {@code
 * application}, {@code capacity} and {@code fan-out}. With {@code --quick}, the run only checks that they work.
 */
public final class CacheBenchmarks {

    private static final List<String> ALL = List.of("hits", "writes", "application", "capacity", "fan-out");

    private CacheBenchmarks() {}

    public static void main(String... args) throws Exception {
        List<String> names = new ArrayList<>(List.of(args));
        boolean quick = names.remove("--quick");
        for (String name : names.isEmpty() ? ALL : names) {
            System.out.printf("%n### %s%n", name);
            switch (name) {
                case "hits" -> CacheHits.run(quick);
                case "writes" -> CacheWrites.run(quick);
                case "application" -> CachedApplication.run(quick);
                case "capacity" -> CacheCapacity.run(quick ? 1_000 : 1_000_000);
                case "fan-out" -> CacheFanOut.run(quick);
                default -> throw new IllegalArgumentException("Unknown benchmark '" + name + "'; choose from " + ALL);
            }
        }
    }
}
