package io.distsync.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.FeedStatus;
import io.distsync.SyncService;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;

/** Tests how clients see a stale view. The test sets the status, because a view is always current in local mode. */
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT)
@ServerTest
@FullBuildTest
class FeedStatusTest {

    @LocalServerPort
    private int port;

    @Autowired
    private AtomicReference<FeedStatus> status;

    @Test
    void stateHasTheStatusOfTheView() {
        Api api = new Api(port);
        assertThat(api.get("/api/state").json().at("/status").asString()).isEqualTo("CURRENT");

        status.set(new FeedStatus.Stale(Instant.EPOCH));
        assertThat(api.get("/api/state").json().at("/status").asString()).isEqualTo("STALE");
    }

    @TestConfiguration(proxyBeanMethods = false)
    static class StatusOverride {

        @Bean
        AtomicReference<FeedStatus> status() {
            return new AtomicReference<>(new FeedStatus.Current());
        }

        @Bean
        @Primary
        @SuppressWarnings("unchecked") // the proxy delegates to a handle of this type
        DistributedSync<AppState> handleWithStatus(SyncService sync, AtomicReference<FeedStatus> status) {
            DistributedSync<AppState> handle = sync.sync(AppState.class);
            return (DistributedSync<AppState>) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {DistributedSync.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("status")) {
                            return status.get();
                        }
                        try {
                            return method.invoke(handle, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        }
    }
}
