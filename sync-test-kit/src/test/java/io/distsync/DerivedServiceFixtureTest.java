package io.distsync;

import static io.distsync.backend.Capability.CONNECTION;
import static io.distsync.backend.Capability.LOSE_TOPIC;
import static io.distsync.backend.Capability.SECOND_CLIENT;
import static io.distsync.backend.Capability.TIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.Capability;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

class DerivedServiceFixtureTest {

    private final List<SyncBackend> opened = new ArrayList<>();
    private final List<String> lost = new ArrayList<>();

    @Test
    void missingCapabilitiesFollowFromTheStore() {
        try (ServiceFixture able = lacking(Map.of());
                ServiceFixture limited = lacking(Map.of(TIME, "real clock", CONNECTION, "no proxy"))) {
            assertThat(able.missing())
                    .containsOnlyKeys(ServiceFixture.Capability.FEED_DELAY, ServiceFixture.Capability.SERIALIZES);
            assertThat(limited.missing())
                    .containsEntry(ServiceFixture.Capability.STORE_TIME, "real clock")
                    .containsEntry(ServiceFixture.Capability.CONNECTION, "no proxy");
        }
    }

    @Test
    void eachNodeHasItsOwnClientAndNoOtherClientIsOpened() {
        try (ServiceFixture fixture = lacking(Map.of())) {
            assertThat(fixture.missing()).isNotEmpty();

            assertThat(List.of(fixture.connect(), fixture.connect())).isEqualTo(opened);
        }
    }

    @Test
    void nodesShareTheOnlyClientOfAStoreAndCannotBeCutOff() {
        try (ServiceFixture fixture = lacking(Map.of(SECOND_CLIENT, "one process"))) {
            assertThat(fixture.connect()).isSameAs(fixture.connect());
            assertThat(fixture.missing()).containsEntry(ServiceFixture.Capability.CONNECTION, "one process");
        }
    }

    @Test
    void lossOfATopicSkipsTheTestOnlyIfTheStoreCannotLoseOne() {
        try (ServiceFixture able = lacking(Map.of());
                ServiceFixture limited = lacking(Map.of(LOSE_TOPIC, "replicated"))) {
            assertThatCode(() -> able.loseEverything("first")).doesNotThrowAnyException();
            assertThatExceptionOfType(TestAbortedException.class).isThrownBy(() -> limited.loseEverything("second"));

            assertThat(lost).containsExactly("first");
        }
    }

    private ServiceFixture lacking(Map<Capability, String> lacking) {
        return ServiceFixture.of(new BackendFixture() {
            @Override
            public SyncBackend open() {
                SyncBackend client = LocalSyncBackend.builder().build();
                opened.add(client);
                return client;
            }

            @Override
            public Map<Capability, String> lacking() {
                return lacking;
            }

            @Override
            public void loseTopic(String topic) {
                lost.add(topic);
            }

            @Override
            public void close() {}
        });
    }
}
