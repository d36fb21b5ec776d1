package io.distsync.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.testsupport.tier.SlowTest;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the script of a released layout never changes. A database that has the layout would not run it again. */
@SlowTest
class ReleasedScriptsTest {

    private static final List<String> FIRST_RELEASES_OF_LAYOUTS = List.of("0.2.0", "0.3.0", "0.4.0", "0.5.0");

    static List<Release> releases() {
        return Release.published(Library.JDBC);
    }

    @ParameterizedTest(name = "release {0}")
    @MethodSource("releases")
    void layoutScriptsEqualThoseOfTheRelease(Release release) throws IOException {
        try (ZipFile jar = new ZipFile(release.location(Library.JDBC).toFile())) {
            List<? extends ZipEntry> scripts = jar.stream()
                    .filter(entry -> entry.getName().matches(".*/(V1__distsync|distsync-layout-\\d+)\\.sql"))
                    .toList();
            assertThat(scripts).hasSizeGreaterThanOrEqualTo(layoutOf(release));
            for (ZipEntry script : scripts) {
                try (InputStream released = jar.getInputStream(script);
                        InputStream current = JdbcSyncBackend.class.getResourceAsStream("/" + script.getName())) {
                    assertThat(current)
                            .as("%s of release %s; a change needs a new layout", script, release)
                            .hasSameContentAs(released);
                }
            }
        }
    }

    static int layoutOf(Release release) {
        return (int)
                FIRST_RELEASES_OF_LAYOUTS.stream().filter(release::isAtLeast).count();
    }
}
