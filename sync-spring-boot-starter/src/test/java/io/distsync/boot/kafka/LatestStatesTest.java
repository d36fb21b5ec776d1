package io.distsync.boot.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LatestStatesTest {

    private final SyncService service = SyncService.local();
    private final SyncMap<Integer> map = service.map(Topic.of("stock", Integer.class));
    private final List<String> received = new ArrayList<>();
    private final LatestStates<Integer> states = LatestStates.of(map, this::receive);
    private boolean failing;
    private long offset;

    @AfterEach
    void close() {
        service.close();
    }

    @Test
    void lateAndDuplicateRecordsAreSkipped() {
        Version first = map.put("a", 1).version();
        Version second = map.put("a", 2).version();

        List.of(second, first, second).forEach(version -> states.accept(record("a", version)));
        states.accept(put("a", 3));

        assertThat(received).containsExactly("a=2", "a=3");
    }

    @Test
    void lateRecordDoesNotReviveADeletedKey() {
        ConsumerRecord<?, ?> late = put("a", 1);
        map.remove("a");

        states.accept(late);

        assertThat(received).containsExactly("a is absent");
    }

    @Test
    void versionIsSeenOnlyAfterTheHandlerHasSucceeded() {
        Version version = map.put("a", 1).version();
        failing = true;
        assertThatThrownBy(() -> states.accept(record("a", version))).hasMessage("handler failed");
        failing = false;

        states.accept(record("a", version));

        assertThat(received).containsExactly("a=1");
    }

    @Test
    void recordThatTheContainerRepeatsIsDeliveredAgain() {
        ConsumerRecord<?, ?> rolledBack = put("a", 1);

        states.accept(rolledBack);
        states.accept(rolledBack);

        assertThat(received).containsExactly("a=1", "a=1");
    }

    @Test
    void forgottenKeyRepeatsItsNewestState() {
        Version old = map.put("a", 1).version();
        states.accept(put("a", 2));
        for (int i = 0; i < 10_000; i++) {
            states.accept(record("other-" + i, old));
        }
        received.clear();

        states.accept(record("a", old));

        assertThat(received).containsExactly("a=2");
    }

    @Test
    void recordOfAnotherStoreHidesNoChange() {
        states.accept(record("a", new Version(9_000_000_000_000L, 9, 9)));
        states.accept(put("a", 1));

        assertThat(received).containsExactly("a is absent", "a=1");
    }

    @Test
    void keyMayContainAnyCharacter() {
        String key = "é€\uD83D\uDE00\uD83D";
        states.accept(put(key, 1));

        assertThat(received).containsExactly(key + "=1");
    }

    @Test
    void singleStateHasTheEmptyKey() {
        states.accept(record("", service.send(map.topic(), 7).version()));

        assertThat(received).containsExactly("=7");
    }

    @Test
    void otherTopicsAreIgnoredAndUnknownFormatsAreRejected() {
        ConsumerRecord<?, ?> record = put("a", 1);
        record.headers().add("sync-format", KeyEncoding.encode("2"));
        assertThatThrownBy(() -> states.accept(record)).hasMessageContaining("must be 1, but is 2");

        record.headers().add("sync-topic", KeyEncoding.encode("other"));
        states.accept(record);

        assertThat(received).isEmpty();
    }

    private void receive(String key, Versioned<Integer> state) {
        if (failing) {
            throw new IllegalStateException("handler failed");
        }
        received.add(key + (state.present() ? "=" + state.value() : " is absent"));
    }

    private ConsumerRecord<?, ?> put(String key, int value) {
        return record(key, map.put(key, value).version());
    }

    private ConsumerRecord<?, ?> record(String key, Version version) {
        ConsumerRecord<?, ?> record = new ConsumerRecord<>("stream_shared", 0, offset++, "stock", "");
        record.headers()
                .add("sync-format", KeyEncoding.encode("1"))
                .add("sync-topic", KeyEncoding.encode("stock"))
                .add("sync-key", KeyEncoding.encode(key))
                .add("sync-version", VersionEncoding.bytes(version));
        return record;
    }
}
