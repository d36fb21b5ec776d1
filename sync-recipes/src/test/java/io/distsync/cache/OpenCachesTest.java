package io.distsync.cache;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.SyncService;
import io.distsync.backend.CacheStore.State;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.cache.TopicCacheStore;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class OpenCachesTest {

    private final Logger log = (Logger) LoggerFactory.getLogger(SyncCaches.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final VirtualTime time = new VirtualTime();
    private final SyncService service = SyncService.local();
    private final OpenCaches caches = new OpenCaches(new CacheContext(
            TopicCacheStore.unlessBackendHasOne(service),
            RecipeRuntime.builder(service, "caches").time(time).scheduler(time).build(),
            null));

    @BeforeEach
    void open() {
        logged.start();
        log.addAppender(logged);
        log.setLevel(Level.INFO);
        caches.start();
        caches.open("a", service.codec().format(String.class), CacheOptions.defaults());
        eventually().until(() -> caches.mode() == CacheMode.NORMAL);
    }

    @AfterEach
    void close() {
        log.setLevel(null);
        log.detachAppender(logged);
        caches.close();
        service.close();
    }

    @Test
    void aStoreThatStartsLateIsLoggedOnlyWhenItFails() {
        remain(State.UNREACHABLE, 5);
        remain(State.FEED_DOWN, 1);
        remain(State.CONNECTED, 1);
        assertThat(logged.list).isEmpty();

        remain(State.FEED_DOWN, 1);
        assertThat(logged.list).singleElement().asString().contains("L2_ONLY");
    }

    @Test
    void aStoreThatNeverStartsIsLogged() {
        remain(State.UNREACHABLE, 31);

        assertThat(logged.list).singleElement().asString().contains("LOCAL_ONLY");
    }

    private void remain(State state, int seconds) {
        caches.onState(0, state, Duration.ZERO);
        time.advance(Duration.ofSeconds(seconds));
    }
}
