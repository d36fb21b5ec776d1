package io.distsync.backend.faults;

import io.distsync.testsupport.ReleasedJars;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A release of the library that a child process can run. The process keeps the dependencies of the current build. */
public record Release(String name) {

    private static final Release CURRENT = new Release("current");

    /** A module whose jar belongs to a release. */
    public enum Library {
        CORE("sync-core", "io.distsync.SyncService"),
        RECIPES("sync-recipes", "io.distsync.lock.SyncLocks"),
        RAFT("sync-raft", "io.distsync.backend.raft.RaftSyncBackend"),
        JDBC("sync-jdbc", "io.distsync.backend.jdbc.JdbcSyncBackend"),
        STARTER("sync-spring-boot-starter", "io.distsync.boot.SyncListener");

        private final String module;
        private final String mainType;

        Library(String module, String mainType) {
            this.module = module;
            this.mainType = mainType;
        }

        /** Returns the jar or directory from which this process loads the module, if the class path contains it. */
        public Optional<Path> loadedFrom() {
            return sourceOf(mainType);
        }
    }

    /** Returns the build under test. */
    public static Release current() {
        return CURRENT;
    }

    /** Returns the published releases that contain a module, oldest first. */
    public static List<Release> published(Library library) {
        return ReleasedJars.releases().stream()
                .map(Release::new)
                .filter(release -> release.contains(library))
                .toList();
    }

    /** Returns the published releases that contain a module, beginning with the given one. */
    public static List<Release> since(String published, Library library) {
        return published(library).stream()
                .filter(release -> release.isAtLeast(published))
                .toList();
    }

    /** Returns the newest published release. */
    public static Release previous() {
        return new Release(ReleasedJars.previous());
    }

    /** Returns whether this is the published release with the given name, a later one, or the current build. */
    public boolean isAtLeast(String published) {
        List<String> names = ReleasedJars.releases();
        return equals(CURRENT) || names.indexOf(name) >= names.indexOf(published);
    }

    private boolean contains(Library library) {
        return ReleasedJars.isListed(library.module, name);
    }

    /** Returns the jar or directory that contains a module of this release. */
    public Path location(Library library) {
        return equals(CURRENT) ? library.loadedFrom().orElseThrow() : ReleasedJars.jar(library.module, name);
    }

    /**
     * Returns the class path of this process with the current build replaced by this release. A published release runs
     * without the current starter, whose services its core would load. Up to 0.7.0, the core contains the recipes.
     */
    public String classPath() {
        List<Path> omitted = new ArrayList<>();
        Map<Path, Path> replacements = new HashMap<>();
        for (Library library : Library.values()) {
            if (equals(CURRENT) || (library != Library.STARTER && contains(library))) {
                library.loadedFrom().ifPresent(current -> replacements.put(current, location(library)));
            } else {
                library.loadedFrom().ifPresent(omitted::add);
            }
        }
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(entry -> !omitted.contains(entry))
                .map(entry -> replacements.getOrDefault(entry, entry).toString())
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static Optional<Path> sourceOf(String typeName) {
        try {
            Class<?> type = Class.forName(typeName, false, Release.class.getClassLoader());
            return Optional.of(Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI()));
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        } catch (URISyntaxException e) {
            throw new IllegalStateException(typeName + " is not in a file", e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
