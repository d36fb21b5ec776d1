package io.distsync.backend.jdbc;

import io.distsync.backend.faults.Release;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.util.List;

/** The layouts as the releases that introduced them create them. */
public final class ReleasedLayouts {

    private static final String DIRECTORY = "io/distsync/backend/jdbc/";
    private static final List<String> FIRST_RELEASES = List.of("0.2.0", "0.3.0", "0.4.0", "0.5.0");

    private ReleasedLayouts() {}

    /** Returns the release that introduced a layout. */
    public static Release release(int layout) {
        return new Release(FIRST_RELEASES.get(layout - 1));
    }

    /** Returns the statements with which that release creates an empty store. */
    public static String script(int layout) {
        try (FileSystem jar = FileSystems.newFileSystem(release(layout).location(Release.Library.JDBC))) {
            StringBuilder script =
                    new StringBuilder(Files.readString(jar.getPath(DIRECTORY, "postgresql/V1__distsync.sql")));
            for (int next = 2; next <= layout; next++) {
                script.append(Files.readString(jar.getPath(DIRECTORY, "layouts/distsync-layout-" + next + ".sql")));
            }
            return script.toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
