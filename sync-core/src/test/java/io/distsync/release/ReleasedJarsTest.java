package io.distsync.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the released jars have not been replaced, rebuilt or left out of the tests. */
class ReleasedJarsTest {

    private static final Path README = Release.folder().resolve("README.md");

    private final List<Path> jars = Stream.of(Library.values())
            .flatMap(library -> Release.published(library).stream().map(release -> release.location(library)))
            .toList();

    @Test
    void everyJarHasTheChecksumInTheReadme() throws IOException, GeneralSecurityException {
        assertThat(jars).isNotEmpty();
        for (Path jar : jars) {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
            assertThat(Files.readAllLines(README))
                    .filteredOn(row -> row.startsWith("| `" + jar.getFileName() + "` |"))
                    .singleElement()
                    .asString()
                    .contains("`" + HexFormat.of().formatHex(digest) + "`");
        }
    }

    @Test
    void everyJarInTheReadmeBelongsToAPublishedRelease() throws IOException {
        Stream<Path> listed = Pattern.compile("(?<=\\| `)\\S+\\.jar")
                .matcher(Files.readString(README))
                .results()
                .map(MatchResult::group)
                .map(README::resolveSibling);
        assertThat(listed).containsExactlyInAnyOrderElementsOf(jars);
    }
}
