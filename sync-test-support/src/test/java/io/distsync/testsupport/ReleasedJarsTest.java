package io.distsync.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distsync.testsupport.docs.Repository;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReleasedJarsTest {

    @Test
    void tableHasEveryReleaseOfTheChangelogBeforeThisVersion() {
        String pom = Repository.read("pom.xml");
        List<String> announced = Pattern.compile("(?m)^## \\[(\\d[^]]*)]")
                .matcher(Repository.read("CHANGELOG.md"))
                .results()
                .map(heading -> heading.group(1))
                .filter(release -> !pom.contains("\n  <version>" + release + "</version>"))
                .toList();

        assertThat(ReleasedJars.releases()).containsAll(announced).endsWith(announced.get(0));
    }

    @Test
    void missingJarNamesTheScript(@TempDir Path emptyCache) {
        assertThatIllegalStateException()
                .isThrownBy(() -> ReleasedJars.jar(emptyCache, "sync-core", "0.6.0"))
                .withMessageContainingAll("sync-core-0.6.0.jar", "Run .ci/releases");
    }

    @Test
    void moduleThatAReleaseLacksIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ReleasedJars.jar("sync-raft", "0.1.0"))
                .withMessage(".ci/releases.txt has no sync-raft of the release 0.1.0");
    }
}
