package io.distsync.modes;

import com.zaxxer.hikari.HikariDataSource;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.admin.SyncAdminAutoConfiguration;
import io.distsync.boot.autoconfigure.event.SyncEventAutoConfiguration;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.boot.autoconfigure.shard.SyncShardsAutoConfiguration;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;

/** An application without a web server. The property {@code parts} selects what it does, and its output reports its life. */
@ImportAutoConfiguration({
    DataSourceAutoConfiguration.class,
    DataRedisAutoConfiguration.class,
    KafkaAutoConfiguration.class,
    SyncAutoConfiguration.class,
    SyncAdminAutoConfiguration.class,
    SyncEventAutoConfiguration.class,
    SyncJobsAutoConfiguration.class,
    SyncShardsAutoConfiguration.class
})
public final class WorkerApplication {

    record Placed(int number) {}

    public static void main(String[] arguments) {
        AtomicLong signalled = new AtomicLong();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> signalled.set(System.nanoTime())));
        SpringApplication.getShutdownHandlers()
                .add(() -> System.out.println("closed after " + Duration.ofNanos(System.nanoTime() - signalled.get())));
        new SpringApplicationBuilder(WorkerApplication.class)
                .web(WebApplicationType.NONE)
                .run(arguments);
        System.out.println("main returns");
    }

    @Bean
    EventStore<Placed> orders(SyncService service) {
        return EventStore.open(service, "orders", EventTypes.of(Placed.class));
    }

    @Bean
    ApplicationRunner parts(
            ConfigurableApplicationContext context, EventStore<Placed> orders, SyncElections elections) {
        return arguments -> {
            for (String part : context.getEnvironment().getRequiredProperty("parts", String[].class)) {
                switch (part) {
                    case "job" ->
                        context.getBean(SyncJobs.class)
                                .schedule(
                                        "report",
                                        JobSchedule.fixedDelay(Duration.ofDays(1))
                                                .withInitialDelay(Duration.ofDays(1)),
                                        run -> {});
                    case "handler" ->
                        orders.blockingHandler("mail", EventHandlerOptions.fromNow(), (event, token) -> {})
                                .start(elections);
                    case "recipes" -> {
                        context.getBean(SyncRegistry.class).register(ServiceInstance.of("worker", "127.0.0.1", 1));
                        lead(elections, "idle", () -> {});
                    }
                    case "pool" -> replaceConnectionsOnClose(context);
                    case "blocked" -> block(context.getBean(SyncService.class), elections);
                    case "failure" -> throw new IllegalStateException("the runner fails");
                    default -> throw new IllegalArgumentException(part);
                }
            }
        };
    }

    /** Leaves the pool with a login in progress, as a longer outage does. */
    private static void replaceConnectionsOnClose(ConfigurableApplicationContext context) {
        HikariDataSource pool = context.getBean(HikariDataSource.class);
        context.addApplicationListener(event -> {
            if (event instanceof ContextClosedEvent) {
                pool.getHikariPoolMXBean().softEvictConnections();
            }
        });
    }

    private static void block(SyncService service, SyncElections elections) {
        CompletableFuture<Void> never = new CompletableFuture<>();
        lead(elections, "blocked", never::join);
        for (int i = 0; i < 5; i++) {
            CompletableFuture<Void> called = new CompletableFuture<>();
            SyncMap<Placed> map = service.map(Topic.of("state-" + i, Placed.class));
            map.sync("key").onChange(value -> {
                called.complete(null);
                never.join();
            });
            map.put("key", new Placed(1));
            called.join();
        }
    }

    private static void lead(SyncElections elections, String election, Runnable work) {
        CompletableFuture<Void> elected = new CompletableFuture<>();
        elections.join(election, new LeadershipListener() {
            @Override
            public void elected(LeaderTerm term) {
                elected.complete(null);
                work.run();
            }

            @Override
            public void revoked(LeaderTerm term, RevocationReason reason) {}
        });
        elected.join();
    }
}
