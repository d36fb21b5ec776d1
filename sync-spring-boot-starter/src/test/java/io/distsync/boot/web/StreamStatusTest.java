package io.distsync.boot.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.backend.local.LocalSyncBackend;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests how a browser learns whether it is current. */
class StreamStatusTest {

    private static final Duration STALL = Duration.ofSeconds(3);

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final Node node = new Node(store);
    private final SyncMap<String> map = node.service.map(Topic.of("charts", String.class));
    private final Tab tab = new Tab();
    private int writes;

    @AfterEach
    void close() {
        node.close();
        store.close();
    }

    private Wire connect() {
        Wire wire = new Wire(SyncStream.of(map), tab);
        wire.drain();
        return wire;
    }

    /** Each commit fills a piece. */
    private void write(int commits) {
        for (int i = 0; i < commits; i++) {
            map.put("chart", writes++ + "x".repeat(20_000));
        }
    }

    @Test
    @DisplayName(
            "F69: a browser that is slower than the commits is RESYNCING until it keeps up, also after new contents")
    void slowBrowserIsNotCurrent() {
        Wire wire = connect();
        for (int i = 0; i < 200; i++) {
            write(3);
            wire.move();
            wire.advance(Duration.ofMillis(160));
            if (i > 13) {
                assertThat(tab.statuses()).containsExactly("CURRENT", "RESYNCING");
            }
        }
        wire.drain();
        assertThat(tab.messages()).anyMatch(message -> message.startsWith("reset chart"));
        assertThat(tab.statuses()).last().as("while the network still buffers").isEqualTo("RESYNCING");

        wire.advance(Wire.KEEP_ALIVE);
        wire.drain();
        assertThat(tab.statuses()).containsExactly("CURRENT", "RESYNCING", "CURRENT");
    }

    @Test
    void statusPrecedesTheCommitsThatHaveWaitedForTheConnection() {
        Wire wire = connect();
        map.put("a", "prompt");
        wire.move();
        map.put("a", "late");
        wire.advance(STALL);
        wire.drain();

        assertThat(tab.text()).containsSubsequence("prompt", "RESYNCING", "late");
    }

    @Test
    void burstAfterAQuietTimeAndStallWithoutABacklogStayCurrent() {
        Wire wire = connect();
        wire.advance(Duration.ofHours(1));
        write(20);
        wire.drain();
        write(1);
        wire.move();
        wire.advance(STALL);
        wire.drain();

        assertThat(tab.statuses()).containsExactly("CURRENT");
    }

    @Test
    void slowContentsAreCurrentAfterTheCommitsThatFollowThem() {
        write(1);
        Wire wire = new Wire(SyncStream.of(map), tab);
        wire.move();
        map.put("a", "meanwhile");
        wire.advance(STALL);
        wire.drain();

        assertThat(tab.text()).containsSubsequence("meanwhile", "CURRENT").containsOnlyOnce("CURRENT");
    }

    @Test
    void browserIsNotCurrentWhileItReceivesNewContents() {
        Wire wire = connect();
        write(300);
        wire.drain();

        assertThat(tab.text()).containsSubsequence("CURRENT", "RESYNCING", "\"reset\":true", "CURRENT");
    }

    @Test
    void resumeIsCurrentOnlyAfterItsMessage() {
        write(1);
        connect();
        write(5);
        connect();

        assertThat(tab.text()).containsSubsequence("CURRENT", "5xxx", "CURRENT");
        assertThat(tab.statuses()).containsExactly("CURRENT", "CURRENT");
    }

    /** Some libraries call {@code onmessage} at each empty line, whatever the type of the event. */
    @Test
    void timingTravelsInCommentsAndAddsNoEvent() {
        Wire wire = connect();
        wire.advance(Duration.ofMillis(70));
        wire.protocol.keepAlive();
        wire.drain();

        assertThat(List.of(tab.text().split("\n\n")))
                .satisfiesExactly(
                        retry -> assertThat(retry).matches(":keep-alive=15000\n:time=0\nretry:\\d+"),
                        contents -> assertThat(contents).matches("(data:.*\n)+id:.*\n:time=0"),
                        status -> assertThat(status).isEqualTo("event:status\ndata:CURRENT"),
                        keepAlive -> assertThat(keepAlive).isEqualTo(":time=70\n:"));
    }

    @Test
    void keepAliveAlsoArrivesDuringALongScan() {
        for (int i = 0; i < 1_000; i++) {
            map.put("key" + i, "rejected");
        }
        Wire wire = new Wire(SyncStream.of(map).filter((key, value) -> false), tab);
        wire.move();
        wire.protocol.keepAlive();
        wire.drain();

        assertThat(tab.comments()).isOne();
        assertThat(tab.messages()).containsExactly("reset");
    }
}
