package io.distsync.release;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import java.util.List;
import java.util.stream.Stream;

/** Two releases that use one store: the first writes, and the second continues with its data. */
record Succession(Release writer, Release reader) {

    /** Returns the upgrade from a release to this build. */
    static Succession from(String release) {
        return new Succession(new Release(release), Release.current());
    }

    /** Returns the upgrade from each release, beginning with the given one, and the rollback to the previous release. */
    static List<Succession> since(String release) {
        return Stream.concat(
                        Release.since(release, Library.CORE).stream().map(each -> from(each.name())),
                        Stream.of(new Succession(Release.current(), Release.previous())))
                .toList();
    }

    /** Returns the upgrade from the previous release, and the rollback to it. */
    static List<Succession> withPrevious() {
        return since(Release.previous().name());
    }

    @Override
    public String toString() {
        return "from " + writer + " to " + reader;
    }
}
