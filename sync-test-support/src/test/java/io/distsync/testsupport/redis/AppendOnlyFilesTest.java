package io.distsync.testsupport.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppendOnlyFilesTest {

    private static final String SCRIPT = "*1\r\n$5\r\nMULTI\r\n*2\r\n$3\r\nDEL\r\n$1\r\na\r\n*1\r\n$4\r\nEXEC\r\n";

    @Test
    void removesOnlyAnIncompleteTransaction(@TempDir Path folder) throws IOException {
        Path whole = Files.writeString(folder.resolve("whole.aof"), SCRIPT + SCRIPT);
        Path torn = Files.writeString(folder.resolve("torn.aof"), SCRIPT + SCRIPT.substring(0, SCRIPT.length() - 3));

        AppendOnlyFiles.repair(folder);

        assertThat(Files.readString(whole)).isEqualTo(SCRIPT + SCRIPT);
        assertThat(Files.readString(torn)).isEqualTo(SCRIPT);
    }
}
