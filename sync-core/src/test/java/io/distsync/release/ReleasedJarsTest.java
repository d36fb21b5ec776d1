package io.distsync.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Checks that the released jars have not been replaced or rebuilt. */
class ReleasedJarsTest {

    @Test
    void everyJarHasTheChecksumInTheReadme() throws IOException, GeneralSecurityException {
        assertThat(Release.published()).isNotEmpty();
        for (Release release : Release.published()) {
            Path jar = release.library();
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
            assertThat(jar.resolveSibling("README.md"))
                    .content()
                    .contains(
                            "| `" + jar.getFileName() + "` |",
                            "`" + HexFormat.of().formatHex(digest) + "`");
        }
    }
}
