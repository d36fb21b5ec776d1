package io.distsync.registry;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.NothingLeftBehind;
import io.distsync.SyncMap;
import io.distsync.SyncMetrics;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.local.LocalSyncBackend;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** Tests entries that this process cannot decode, such as entries from a newer release or a manual edit. */
@Timeout(60)
class UndecodableInstanceTest {

    private static final ServiceInstance INSTANCE =
            ServiceInstance.of("orders", "10.0.0.1", 8080).withId("good");

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final List<String> counted = new CopyOnWriteArrayList<>();
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final Logger root = (Logger) LoggerFactory.getLogger("io.distsync");

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final SyncService service =
            SyncService.builder(store).metrics(new Counting()).build();
    private final SyncService others = SyncService.using(store);
    private final SyncRegistry registry = SyncRegistry.using(service);
    private final SyncMap<String> foreign = others.map(Topic.of("registry:orders", String.class));

    @BeforeEach
    void listen() {
        logged.start();
        root.addAppender(logged);
    }

    @AfterEach
    void close() {
        root.detachAppender(logged);
        registry.close();
        service.close();
        others.close();
        store.close();
    }

    private void assertLoggedOnceAndCounted(int times) {
        assertThat(counted).hasSize(times).containsOnly("registry:orders");
        assertThat(logged.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.contains("key 'bad'") && line.contains("registry:orders"))
                .hasSize(1);
    }

    @Test
    void fetchSkipsAndReportsAnUndecodableEntry() {
        registry.register(INSTANCE);
        foreign.put("bad", "no instance");
        assertThat(registry.fetch("orders").all()).containsExactly(INSTANCE);
        assertLoggedOnceAndCounted(1);
    }

    @Test
    void fetchContinuesAfterAPageOfUndecodableEntries() {
        for (int i = 0; i < 1_001; i++) {
            foreign.put("bad" + i, "no instance");
        }
        registry.register(INSTANCE);
        assertThat(registry.fetch("orders").all()).containsExactly(INSTANCE);
    }

    @Test
    void viewSkipsAndReportsAnUndecodableEntry() {
        foreign.put("bad", "no instance");
        registry.register(INSTANCE);
        ServiceView view = registry.instances("orders");
        eventually().until(() -> view.find("good").isPresent());
        assertThat(view.all()).containsExactly(INSTANCE);
        assertLoggedOnceAndCounted(1);

        foreign.put("bad", "no instance either");
        registry.register(INSTANCE.withId("later"));
        eventually().until(() -> view.find("later").isPresent());
        assertThat(view.all()).hasSize(2);
        assertLoggedOnceAndCounted(2);
    }

    @Test
    void undecodableEntryWithTheSameIdReplacesTheRegistration() {
        Registration registration = registry.register(INSTANCE);
        foreign.put("good", "no instance");
        assertThat(registration.update(instance -> instance.withWeight(2))).isEqualTo(RegistrationStatus.REPLACED);
        assertThat(foreign.get("good")).get().extracting("value").isEqualTo("no instance");
    }

    private final class Counting implements SyncMetrics {

        @Override
        public void undecodable(String topic) {
            counted.add(topic);
        }
    }
}
