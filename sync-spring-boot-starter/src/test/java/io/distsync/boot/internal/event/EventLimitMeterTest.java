package io.distsync.boot.internal.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.event.EventConsumer;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.core.ResolvableType;

/** Tests the gauge of an event store's size limit. */
class EventLimitMeterTest {

    record Noted() {}

    @ParameterizedTest
    @CsvSource({"1000, 1000.0", "9223372036854775807, NaN"})
    void theGaugeHasAValueOnlyIfThereIsALimit(long maxBytes, String expected) {
        EventTypes<Noted> types = EventTypes.of(Noted.class).with("noted", Noted.class);
        try (SyncService service = SyncService.local();
                EventStore<Noted> store = EventStore.builder(service, "notes", types)
                        .maxBytes(maxBytes)
                        .build()) {
            StaticListableBeanFactory beans = new StaticListableBeanFactory(Map.of("notes", store));
            MeterRegistry registry = new SimpleMeterRegistry();

            new EventMeters(
                            beans.getBeanProvider(ResolvableType.forClass(EventStore.class)),
                            beans.getBeanProvider(EventConsumer.class))
                    .bindTo(registry);

            assertThat(registry.get("sync.events.limit").gauge().value()).hasToString(expected);
        }
    }
}
