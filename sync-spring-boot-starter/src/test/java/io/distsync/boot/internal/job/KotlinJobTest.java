package io.distsync.boot.internal.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.CompiledProgram;
import io.distsync.testsupport.tier.FullBuildTest;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs Kotlin beans in other JVMs, because Spring detects Kotlin once for each class path. */
@FullBuildTest
class KotlinJobTest {

    @TempDir
    Path directory;

    @Test
    @DisplayName("J22: an attempt ends with its suspending function, and a time limit cancels the coroutine")
    void suspendingFunctionsAreAwaited() throws Exception {
        assertThat(CompiledProgram.runKotlin("Jobs", directory))
                .contains(
                        "[private] SUCCEEDED",
                        "[repeated] SUCCEEDED",
                        "[failing] FAILED java.io.IOException: no mail",
                        "[flow] SKIPPED collected",
                        "[slow] TIMED_OUT",
                        "[proxied] SKIPPED resumed",
                        "[proxied-failing] FAILED java.io.IOException: no mail");
    }
}
