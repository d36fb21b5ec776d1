package io.distsync.boot.web;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.mock.env.MockEnvironment;
import tools.jackson.databind.json.JsonMapper;

/** Tests the end of a stream at its maximum age, on a virtual clock. */
class StreamAgeTest {

    private static final Duration AGE = Duration.ofMinutes(2);

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final Node node = new Node(store);
    private final SyncMap<String> map = node.service.map(Topic.of("users", String.class));
    private final VirtualTime time = new VirtualTime();
    private final OpenStreams streams = new OpenStreams(Duration.ofHours(1), AGE, time);

    @AfterEach
    void close() {
        streams.close();
        node.close();
        store.close();
    }

    @Test
    void ageIsTwoMinutesByDefault() {
        assertThat(Binder.get(new MockEnvironment())
                        .bindOrCreate("sync.streams", SyncStreamProperties.class)
                        .maxAge())
                .isEqualTo(AGE);
    }

    @Test
    @DisplayName("F67: an expired stream completes its contents, and sends no later commit")
    void expiredStreamCompletesItsContents() {
        for (int i = 0; i < 2_000; i++) {
            map.put("key" + i, "x".repeat(100));
        }
        Response slow = new Response(new Tab(), 4);
        eventually().until(() -> slow.piecesLeft.get() == 0);

        time.advance(AGE);
        map.put("later", "secret");
        slow.piecesLeft.set(Integer.MAX_VALUE);
        slow.stream.wake();

        eventually().until(() -> slow.isClosed);
        assertThat(slow.tab.values()).hasSize(2_000).doesNotContainKey("later");
    }

    @Test
    void loneBrowserResumesWithoutASecondLoad() {
        map.put("a", "1");
        Tab tab = new Tab();
        Response first = connect(tab);

        time.advanceToNextTask();
        eventually().until(() -> first.isClosed);
        map.put("b", "2");
        Response second = connect(tab);

        eventually().untilAsserted(() -> assertThat(tab.messages()).containsExactly("reset a=1", "b=2"));
        assertThat(node.follows).hasValue(1);
        second.stream.end();
        time.advance(AGE);
        eventually().until(() -> node.subscriptions() == 0);
    }

    @Test
    void browsersThatConnectTogetherEndAtDifferentTimesInTheLastQuarter() {
        List<Response> responses =
                Stream.generate(() -> connect(new Tab())).limit(20).toList();

        time.advanceToNextTask();

        assertThat(Duration.ofNanos(time.nanos())).isBetween(Duration.ofSeconds(90), AGE.minusMillis(1));
        time.advance(AGE.minusNanos(time.nanos()));
        eventually().until(() -> responses.stream().allMatch(response -> response.isClosed));
    }

    private Response connect(Tab tab) {
        Response response = new Response(tab, Integer.MAX_VALUE);
        eventually().until(() -> tab.statuses().contains("CURRENT"));
        return response;
    }

    private final class Response implements Connection {

        final Tab tab;
        final AtomicInteger piecesLeft;
        final OpenStreams.Stream stream;
        volatile boolean isClosed;

        Response(Tab tab, int pieces) {
            this.tab = tab;
            piecesLeft = new AtomicInteger(pieces);
            stream = streams.open(
                    SyncStream.of(map), tab.disconnect(), JsonMapper.shared()::writeValueAsBytes, List.of());
            stream.start(this);
        }

        @Override
        public boolean isReady() {
            return piecesLeft.get() > 0;
        }

        @Override
        public void write(byte[] piece) {
            tab.receive(piece, piece.length);
            piecesLeft.decrementAndGet();
        }

        @Override
        public void close() {
            isClosed = true;
        }
    }
}
