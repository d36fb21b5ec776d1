package io.distsync.release;

import static io.distsync.release.StagingNode.APPENDS;
import static io.distsync.release.StagingNode.STORE;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.PostgresStore;
import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.release.EventCommands.Event;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that one release moves the events that a killed node of another has staged, in a database of that node. */
@ServerTest
class PostgresUnmovedEventsReleaseTest {

    @AutoClose
    private final PostgresStore store = new PostgresStore(PostgresServer.start());

    static List<Succession> successions() {
        return Succession.since("0.4.0");
    }

    @Test
    void stagedEventsOfLayoutTwoAreMoved() {
        stagedEventsOfAKilledNodeAreMovedInOrderAndOnce(Succession.from("0.3.0"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("successions")
    @FullBuildTest
    void stagedEventsOfAKilledNodeAreMovedInOrderAndOnce(Succession releases) {
        Release writer = releases.writer();
        try (Processes processes = new Processes()) {
            long pid = processes.launch(StagingNode.class, writer.classPath(), store.arguments());
            assertThat(processes.await(pid, StagingNode.STAGED, BOUND).detail())
                    .contains(writer.location(Library.JDBC).toString());
            processes.kill(pid);
            assertThat(countRows("sync_staged", "parts IS NOT NULL")).isEqualTo(APPENDS.size());
            assertThat(countRows("sync_entry", "true")).isZero();

            Node node = NodeProcess.launch(processes, releases.reader(), store.arguments());

            // Nothing reads the event store yet, so only a sweep can move the events.
            eventually().until(() -> countRows("sync_staged", "true") == 0);
            List<Event> moved = node.allEvents(STORE);
            assertThat(moved.stream().map(event -> event.stream() + " " + event.amount()))
                    .containsExactlyElementsOf(APPENDS.stream()
                            .flatMap(append -> append.amounts().mapToObj(amount -> append.stream() + " " + amount))
                            .toList());
            for (String stream : List.of("a", "b")) {
                assertThat(node.streamEvents(STORE, stream))
                        .isEqualTo(moved.stream()
                                .filter(event -> event.stream().equals(stream))
                                .toList());
            }
            assertStoreContinues(node, moved);
            assertThat(node.unreadable()).isEmpty();
        }
    }

    /** The receipt of a staged append recognises its retry, and the next append follows the staged ones. */
    private static void assertStoreContinues(Node node, List<Event> moved) {
        Event last = moved.get(moved.size() - 1);
        assertThat(node.appendOnce(STORE, last.stream(), StagingNode.idOf(last.amount()), last.amount()))
                .isEqualTo(last.position());
        assertThat(node.appendEvents(STORE, last.stream(), last.number(), 1)).isTrue();
        assertThat(node.allEvents(STORE)).hasSize(moved.size() + 1).startsWith(moved.toArray(Event[]::new));
    }

    private int countRows(String table, String condition) {
        String query = "SELECT count(*) FROM " + table + " WHERE topic = 'events:" + STORE + "' AND " + condition;
        return Integer.parseInt(Objects.requireNonNull(store.server().query("postgres", query)));
    }
}
