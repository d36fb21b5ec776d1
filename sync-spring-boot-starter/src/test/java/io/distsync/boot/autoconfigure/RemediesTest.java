package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.tier.FullBuildTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the remedies that the refusals of Lombok and Kotlin classes name. */
@FullBuildTest
class RemediesTest {

    private static final String JACKSON_3 = "lombok.jacksonized.jacksonVersion += 3";

    @Test
    void jacksonizedClassesWorkWithTheNamedSetting(@TempDir Path before, @TempDir Path after) throws Exception {
        assertThat(CompiledProgram.runLombok("Prices", "", before).lines())
                .filteredOn(line -> line.startsWith("refused"))
                .hasSize(3)
                .allSatisfy(line -> assertThat(line).contains(JACKSON_3));
        assertThat(CompiledProgram.runLombok("Prices", JACKSON_3, after).lines())
                .filteredOn("stored {\"cents\":5,\"item\":\"tea\"}"::equals)
                .hasSize(3);
    }

    @Test
    void flagsOfLombokAreRead(@TempDir Path directory) throws Exception {
        assertThat(CompiledProgram.runLombok("Rooms", JACKSON_3, directory).lines())
                .contains(
                        "read Rooms.Room(isOpen=true, seats=4)",
                        "read Rooms.Seat(row=1, isTaken=true)",
                        "read Rooms.Door(isLocked=true)",
                        "read Rooms.Gate(isLocked=true)");
    }

    @Test
    void suspendingListenerWorksWithRunBlocking(@TempDir Path directory) throws Exception {
        assertThat(CompiledProgram.runKotlin("Listeners", directory))
                .contains("received Price(item=tea, cents=5)")
                .containsPattern("refused .* is a suspending function.*runBlocking<Unit>");
    }
}
