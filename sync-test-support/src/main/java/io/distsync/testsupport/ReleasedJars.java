package io.distsync.testsupport;

import io.distsync.testsupport.docs.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The jars of the published releases. {@value #TABLE} lists them, and {@value #SCRIPT} puts them into a cache. Only the
 * table decides which releases exist, so a missing jar fails its tests instead of removing them.
 */
public final class ReleasedJars {

    private static final String SCRIPT = ".ci/releases";
    private static final String TABLE = SCRIPT + ".txt";
    private static final String FOLDER = "distsync/releases";

    private record Row(String release, String module) {}

    private ReleasedJars() {}

    /** Returns the names of the published releases, oldest first. */
    public static List<String> releases() {
        return rows().stream().map(Row::release).distinct().toList();
    }

    /** Returns the name of the newest published release. */
    public static String previous() {
        List<String> releases = releases();
        return releases.get(releases.size() - 1);
    }

    /** Returns whether the table has a jar of a module for a release. */
    public static boolean isListed(String module, String release) {
        return rows().contains(new Row(release, module));
    }

    /**
     * Returns the jar of a module in a release.
     *
     * @throws IllegalArgumentException if the table has no such jar
     * @throws IllegalStateException if the cache lacks the jar
     */
    public static Path jar(String module, String release) {
        return jar(cache(), module, release);
    }

    static Path jar(Path cache, String module, String release) {
        if (!isListed(module, release)) {
            throw new IllegalArgumentException(TABLE + " has no " + module + " of the release " + release);
        }
        Path jar = cache.resolve(module + "-" + release + ".jar");
        if (!Files.isRegularFile(jar)) {
            throw new IllegalStateException(jar + " is missing. Run " + SCRIPT + " to supply the released jars.");
        }
        return jar;
    }

    /** Returns whether a path or URL, or a text with several of them, refers to a released jar. */
    public static boolean appearIn(String locations) {
        return locations.contains("/" + FOLDER + "/");
    }

    private static Path cache() {
        String caches = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
        return (caches.isEmpty() ? Path.of(home, ".cache") : Path.of(caches)).resolve(FOLDER);
    }

    private static List<Row> rows() {
        return Repository.read(TABLE)
                .lines()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> line.split(" +", -1))
                .map(columns -> new Row(columns[0], columns[1]))
                .toList();
    }
}
