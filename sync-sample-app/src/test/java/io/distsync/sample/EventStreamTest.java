package io.distsync.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.EventClient.Event;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.web.server.LocalServerPort;

@ExtendWith(OutputCaptureExtension.class)
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
@ServerTest
@FullBuildTest
class EventStreamTest {

    @LocalServerPort
    private int port;

    private Api api;

    @BeforeEach
    void startFromZero() {
        api = new Api(port);
        api.put(0, "");
    }

    @AfterEach
    void assertNoErrors(CapturedOutput output) {
        assertThat(output).doesNotContain("Exception");
    }

    @Test
    void firstEventIsTheCurrentState() throws Exception {
        long version = api.put(5, "five").version();
        try (EventClient client = api.events()) {
            assertThat(client.status()).isEqualTo(200);
            assertThat(client.header("Content-Type")).startsWith("text/event-stream");
            assertThat(client.header("Cache-Control")).contains("no-store");

            Event first = client.next();

            assertThat(first.reset()).isTrue();
            assertThat(first.json().at("/value"))
                    .isEqualTo(api.get("/api/state").json().at("/value"));
            assertThat(first.version()).isEqualTo(version);
        }
    }

    @Test
    void firstEventReportsAnAbsentState() throws Exception {
        api.delete("/api/state");
        try (EventClient client = api.events()) {
            Event first = client.next();

            assertThat(first.reset()).isTrue();
            assertThat(first.json().at("/present").asBoolean()).isFalse();
        }
    }

    @Test
    void everyChangeIsOneEventWithItsVersionInOrder() throws Exception {
        try (EventClient client = api.events()) {
            long start = client.next().version();

            api.post("/api/state/burst?n=500");
            api.put(7, "sent");
            api.delete("/api/state");

            List<Event> events = take(client, 502);
            assertThat(events).noneMatch(Event::reset);
            assertThat(events)
                    .extracting(Event::version)
                    .containsExactlyElementsOf(LongStream.rangeClosed(start + 1, start + 502)
                            .boxed()
                            .toList());
            assertThat(events.subList(0, 500))
                    .extracting(Event::counter)
                    .containsExactlyElementsOf(
                            LongStream.rangeClosed(1, 500).boxed().toList());
            assertThat(events.get(500).json().at("/value/note").asString()).isEqualTo("sent");
            assertThat(events.get(501).json().at("/present").asBoolean()).isFalse();
        }
    }

    @Test
    void clientThatJoinsDuringWritesMissesNoChange() throws Exception {
        AtomicBoolean stopped = new AtomicBoolean();
        Thread writer = new Thread(() -> {
            while (!stopped.get()) {
                api.post("/api/state/increment");
            }
        });
        writer.start();
        try {
            for (int round = 0; round < 10; round++) {
                try (EventClient client = api.events()) {
                    List<Event> events = take(client, 5);
                    long start = events.get(0).version();
                    assertThat(events)
                            .extracting(Event::version)
                            .containsExactly(start, start + 1, start + 2, start + 3, start + 4);
                }
            }
        } finally {
            stopped.set(true);
            writer.join();
        }
    }

    private static List<Event> take(EventClient client, int count) throws InterruptedException {
        List<Event> events = new ArrayList<>(count);
        while (events.size() < count) {
            events.add(client.next());
        }
        return events;
    }
}
