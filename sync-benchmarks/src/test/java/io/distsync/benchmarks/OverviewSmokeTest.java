package io.distsync.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.testsupport.kafka.EmbeddedKafka;
import io.distsync.testsupport.kafka.KafkaBroker;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Runs each contender of each question briefly at one point. The measurements verify their own outcome. */
@ServerTest
@FullBuildTest
class OverviewSmokeTest {

    private static final Timing BRIEF = new Timing(0, 20);

    /** Skipped because it repeats another question with more clients. */
    private static final String SKIPPED = "propagation-nodes";

    private static KafkaBroker kafka;
    private static ZooKeeperProcess zooKeeper;

    @BeforeAll
    static void startServers() {
        kafka = EmbeddedKafka.launch(Contender.LONG_SESSION_TIMEOUT);
        zooKeeper = ZooKeeperProcess.launch();
    }

    @AfterAll
    static void stopServers() {
        zooKeeper.close();
        kafka.close();
    }

    private static SharedServers sharedServers() {
        return new SharedServers(kafka.bootstrapServers(), zooKeeper.address());
    }

    @TestFactory
    Stream<DynamicTest> everyCompetitorPassesItsChecks() {
        return Question.all().stream()
                .filter(question -> !question.name().equals(SKIPPED))
                .flatMap(question -> question.competitors().stream()
                        .map(competitor -> DynamicTest.dynamicTest(
                                question.name() + ": " + competitor.label(), () -> measure(question, competitor))));
    }

    private static void measure(Question question, Competitor competitor) {
        int last = question.quick().get(question.quick().size() - 1);

        assertThat(competitor.gauge().measure(sharedServers(), last, BRIEF)).isPositive();
    }

    @Test
    void competitorIsMeasuredInAChildProcess() {
        Question read = Overview.chosen(List.of("read")).get(0);
        Competitor atomic = read.competitors().stream()
                .filter(competitor -> competitor.family() == Family.ATOMIC_REFERENCE)
                .findAny()
                .orElseThrow();

        try (CompetitorProcess process = CompetitorProcess.start(read, atomic, sharedServers())) {
            assertThat(process.measure(1, BRIEF)).isPositive();
            assertThat(process.measure(1, BRIEF)).isPositive();
        }
    }

    @Test
    void failingChildProcessFailsTheRun() {
        Question read = Overview.chosen(List.of("read")).get(0);
        Competitor unknown = new Competitor("unknown", Family.BY_HAND, List.of(1), (sharedServers, point, timing) -> 0);

        assertThatThrownBy(() ->
                        CompetitorProcess.start(read, unknown, sharedServers()).close())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("exited without reporting completion");
    }
}
