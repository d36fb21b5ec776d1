package io.distsync.boot.internal.lock;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.client.match.MockRestRequestMatchers.requestTo;
import static org.springframework.test.web.client.response.MockRestResponseCreators.withSuccess;

import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.http.MediaType;
import org.springframework.test.web.client.MockRestServiceServer;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;

/** Tests annotated methods of a proxy that has no target. */
@SlowTest
class HttpClientLockTest {

    interface Payments {
        @SyncLocked("payment:#{#id}")
        @PostExchange("/payments/{id}")
        String pay(@PathVariable("id") int id);

        @LeaderOnly("settler")
        @PostExchange("/settlements")
        String settle();
    }

    private final RestClient.Builder client = RestClient.builder();
    private final MockRestServiceServer server =
            MockRestServiceServer.bindTo(client).build();
    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class, SyncLockAutoConfiguration.class, SyncElectionAutoConfiguration.class))
            .withBean(
                    Payments.class,
                    () -> HttpServiceProxyFactory.builderFor(RestClientAdapter.create(client.build()))
                            .build()
                            .createClient(Payments.class));

    @Test
    void requestRunsUnderTheLock() {
        contexts.run(context -> {
            SyncLocks locks = context.getBean(SyncLocks.class);
            server.expect(requestTo("/payments/7")).andRespond(request -> {
                boolean isFree = CompletableFuture.supplyAsync(
                                () -> locks.tryLock("payment:7", Duration.ZERO), task -> new Thread(task).start())
                        .join()
                        .isPresent();
                return withSuccess(isFree ? "free" : "locked", MediaType.TEXT_PLAIN)
                        .createResponse(request);
            });

            assertThat(context.getBean(Payments.class).pay(7)).isEqualTo("locked");
        });
    }

    interface CarelessPayments extends Payments {
        default String payFirst() {
            return pay(1);
        }
    }

    @Test
    void defaultMethodThatCallsALockedOneFailsTheStart() {
        contexts.withBean(
                        CarelessPayments.class,
                        () -> HttpServiceProxyFactory.builderFor(RestClientAdapter.create(client.build()))
                                .build()
                                .createClient(CarelessPayments.class))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("would run without its annotation when payFirst() calls it"));
    }

    @Test
    void requestRunsOnTheLeader() {
        server.expect(requestTo("/settlements")).andRespond(withSuccess("settled", MediaType.TEXT_PLAIN));

        contexts.run(context -> eventually().until(context.getBean(Payments.class)::settle, "settled"::equals));
    }
}
