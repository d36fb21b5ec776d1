package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Servers;
import io.distsync.backend.faults.Servers.Mode;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.version.Version;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the formats that release 0.3.0 added for operators: the records of backups, losses and failures, and removed topics. */
@ServerTest
@FullBuildTest
@ParameterizedClass(name = "{0}")
@MethodSource("successions")
class RecoveryReleaseTest {

    private final Servers servers = Servers.start(Mode.REDIS, Durability.NONE);
    private final Processes processes = new Processes();
    private final Release readerRelease;
    private final Node writer;
    private final Node reader;

    RecoveryReleaseTest(Succession releases) {
        readerRelease = releases.reader();
        writer = NodeProcess.launch(processes, releases.writer(), servers.arguments());
        reader = NodeProcess.launch(processes, releases.reader(), servers.arguments());
    }

    static List<Succession> successions() {
        return Succession.since("0.3.0");
    }

    @BeforeEach
    void connect() {
        eventually().untilAsserted(() -> writer.head("probe"));
        eventually().untilAsserted(() -> reader.head("probe"));
    }

    @AfterEach
    void stop() {
        processes.close();
        servers.close();
    }

    @Test
    void backupKeepsItsOriginAndItsRecord(@TempDir Path folder) {
        String file = folder.resolve("shop.backup").toString();
        writer.increment("state", 1);

        writer.backUpAs("Zoë's shop", file);

        assertThat(reader.applicationOf(file)).isEqualTo("Zoë's shop");
        assertThat(reader.backupHistory()).hasSize(1).isEqualTo(writer.backupHistory());
    }

    /** The reader sees no commit, so it knows only the witness that the writer has raised. */
    @Test
    void witnessOfOtherNodeRevealsALossThatBothReportUntilOneAcknowledgesIt() {
        writer.listen("state");
        writer.increment("state", 1);
        eventually().until(() -> !writer.receivedValues("state").isEmpty());
        assertThat(writer.checkForLoss()).isNull();
        assertThat(reader.checkForLoss()).isNull();

        servers.redis().call("FLUSHALL");

        String loss = reader.checkForLoss();
        assertThat(loss).startsWith(readerRelease + " at ");
        assertThat(writer.checkForLoss()).isEqualTo(loss);
        assertThat(writer.acknowledgeLoss()).isTrue();
        assertThat(reader.checkForLoss()).isNull();
    }

    @Test
    void causeOfAFailedEventIsShownAndErased() {
        String cause = "the test has poisoned this event";
        writer.appendOnce("orders", "a", "poison", EventCommands.POISON);
        writer.startProjection("orders", Duration.ofMinutes(10));
        eventually()
                .untilAsserted(() -> assertThat(reader.projectionInventory()).contains(cause));

        reader.erase("orders", "a", 1);

        assertThat(writer.stored("sync.nodes.causes")).isEmpty();
    }

    @Test
    void removedTopicIsWrittenAgain() {
        writer.appendEntries("removed", 3);
        eventually().until(() -> reader.replica("removed").size() == 4);
        Version before = reader.head("removed");

        writer.removeTopic("removed");

        eventually().until(() -> reader.replica("removed").isEmpty());
        reader.appendEntries("removed", 1);
        assertThat(writer.stored("removed")).hasSize(2).containsEntry("total", "1");
        assertThat(writer.head("removed")).isGreaterThan(before);
    }
}
