package io.distsync.benchmarks.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.testsupport.tier.ServerTest;
import java.util.List;
import org.junit.jupiter.api.Test;

@ServerTest
class ChildProcessTest {

    /** Doubles each number. */
    public static void main(String[] arguments) {
        System.setErr(System.out); // The expected failure then reaches the log of this test instead of the console.
        ChildProcess.serve(() -> command -> 2 * Integer.parseInt(command));
    }

    @Test
    void childAnswersUntilACommandFails() {
        try (ChildProcess child = new ChildProcess(List.of("-XX:TieredStopAtLevel=1"), ChildProcessTest.class)) {
            assertThat(child.call("21")).isEqualTo("42");
            assertThatThrownBy(() -> child.call("text")).hasMessageContaining("exited without answering 'text'");
        }
    }
}
