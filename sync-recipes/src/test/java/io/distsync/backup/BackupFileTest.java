package io.distsync.backup;

import static io.distsync.backup.DirectStore.PLAIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.distsync.backend.SyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@SlowTest
class BackupFileTest extends BackupTestBase {

    /** Every later release must restore this file. */
    private static final String FORMAT_1 = "/backups/format-1.backup";

    private static final int FORMAT_OFFSET = 15;

    private final byte[] released = readReleased(FORMAT_1);

    private static byte[] readReleased(String name) {
        try (InputStream in = requireNonNull(BackupFileTest.class.getResourceAsStream(name))) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @DisplayName("K11: a file of format 1 is restored")
    void fileOfFormat1IsRestored() throws IOException {
        Files.write(file, released);

        restore(target);

        assertThat(SyncBackups.verify(file))
                .extracting(
                        BackupSummary::mode,
                        BackupSummary::topics,
                        BackupSummary::omittedLeases,
                        BackupSummary::longestLease)
                .containsExactly("local", 2L, 1L, Duration.ofSeconds(5));
        assertThat(SyncBackups.originOf(file)).isEqualTo(BackupOrigin.UNKNOWN);
        assertThat(to.topics()).containsExactly("journal", "map", "sync.restore");
        assertThat(to.entries("map"))
                .extracting(
                        entry -> entry.key() + "=" + new String(entry.payload().bytes(), UTF_8))
                .containsExactly("=", "\0\ud800=\"\u00e4\"");
        assertThat(to.entries("map").get(1).version()).isEqualTo(new Version(1_700_000_000_000L, 2, 22));
        assertThat(to.fence("map", "writer", new Version(5, 5, 0))).isFalse();
        assertThat(to.log("journal"))
                .extracting(change -> change.cause() + " " + change.key() + " " + change.headers())
                .containsExactly("WRITE a {traceparent=1}", "WRITE session {}", "DELETE a {}", "EXPIRED session {}");
    }

    @Test
    @DisplayName("K11: an expiring entry of format 1 is restored")
    void expiringEntryOfFormat1IsRestored() throws IOException {
        Files.write(file, readReleased("/backups/format-1-expiring.backup"));

        restore(target);

        time.advance(Duration.ofMinutes(59));
        assertThat(to.entries("events:orders"))
                .extracting(entry -> entry.key() + " " + entry.leaseId())
                .containsExactly("r receipt");
        time.advance(Duration.ofMinutes(1));
        assertThat(to.entries("events:orders")).isEmpty();
    }

    @Test
    @DisplayName("K6: every truncation is refused")
    void everyTruncationIsRefused() throws IOException {
        for (int length = 0; length < released.length; length++) {
            assertRefused(Arrays.copyOf(released, length), "truncated");
        }
    }

    @Test
    @DisplayName("K6: every changed byte is refused")
    void everyChangedByteIsRefused() throws IOException {
        Random random = new Random(1);
        for (int i = 0; i < released.length; i++) {
            byte[] damaged = released.clone();
            damaged[i] ^= (byte) (1 << random.nextInt(8));
            assertRefused(damaged, file.toString());
        }
    }

    @Test
    void extendedNewerAndForeignFilesAreRefused() throws IOException {
        byte[] newer = released.clone();
        newer[FORMAT_OFFSET] = 2;

        assertRefused(Arrays.copyOf(released, released.length + 1), "1 further bytes");
        assertRefused(newer, "has format 2, but this release reads format 1");
        assertRefused("REDIS0011".getBytes(UTF_8), "is not a distsync backup");
        assertThatThrownBy(() -> SyncBackups.verify(requireNonNull(file.getParent())))
                .hasMessageContaining("not a regular file");
    }

    @Test
    void missingFrameIsRefused() throws IOException {
        from.fill("map", PLAIN, 3, "x".repeat(100_000));
        backUp(source);
        byte[] whole = Files.readAllBytes(file);
        int frame = 65_536 + 8;
        int second = FORMAT_OFFSET + 1 + frame;

        assertRefused(
                ByteBuffer.allocate(whole.length - frame)
                        .put(whole, 0, second)
                        .put(whole, second + frame, whole.length - second - frame)
                        .array(),
                "damaged");
    }

    @Test
    void fileThatIsOverwrittenDuringTheRestoreLeavesItUnfinished() throws IOException {
        fillSource();
        backUp(source);
        SyncBackend overwriting = InterceptedBackend.before(
                target, "commit", "sync.restore", count -> assertDoesNotThrow(() -> Files.write(file, released)));

        assertThatThrownBy(() -> restore(overwriting))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("overwritten");
        assertThat(to.topics()).containsExactly("sync.restore");
    }

    private void assertRefused(byte[] content, String reason) throws IOException {
        Files.write(file, content);

        assertThatThrownBy(() -> restore(target))
                .isInstanceOf(InvalidBackupException.class)
                .hasMessageContaining(reason);
        assertThat(to.topics()).isEmpty();
    }
}
