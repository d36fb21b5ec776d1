package io.distsync.cache;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LoggedEvents;
import io.distsync.SyncService;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class RemoteKeyTypesTest {

    @RegisterExtension
    final LoggedEvents logged = new LoggedEvents();

    static Stream<Arguments> keys() {
        return Stream.of(
                Arguments.of(7L, 7, 1),
                Arguments.of(7, "7", 1),
                Arguments.of("-7", -7L, 1),
                Arguments.of(7L, 7L, 0),
                Arguments.of(7L, 8, 0),
                Arguments.of(7L, "07", 0));
    }

    @ParameterizedTest
    @MethodSource("keys")
    void evictionOnAnotherNodeThatMissesTheSameNumberIsReported(Object cached, Object evicted, int warnings) {
        try (SyncService service = SyncService.local();
                SyncCaches here = SyncCaches.using(service);
                SyncCaches there = SyncCaches.using(service)) {
            SyncCache<Object, String> reader = here.cache("users", String.class, CacheOptions.defaults());
            SyncCache<Object, String> writer = there.cache("users", String.class, CacheOptions.defaults());
            reader.put(cached, "ada");
            reader.put("last", "bob");

            List.of(evicted, evicted, "last").forEach(writer::evict);

            eventually().until(() -> reader.getIfPresent("last") == null);
        }

        assertThat(logged.of("sync.cache.key_type_differs")).hasSize(warnings);
    }
}
