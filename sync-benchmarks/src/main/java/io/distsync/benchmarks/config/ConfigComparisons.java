package io.distsync.benchmarks.config;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.benchmarks.runner.Arrivals;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigDocument;
import io.distsync.config.SyncConfig;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.springframework.context.ConfigurableApplicationContext;

/** Compares a change of live properties with a change of a plain topic. {@link ConfigRead} measures reads with JMH. */
public final class ConfigComparisons {

    private static final int NODES = 8;
    private static final Topic<Integer> TOPIC = Topic.of("limit", Integer.class).withInitial(() -> 0);

    /** The Spring Boot applications that both contenders use. The first one writes. */
    private record Applications(List<ConfigurableApplicationContext> nodes) {}

    private ConfigComparisons() {}

    /** Returns the comparisons in the order of the table. */
    public static List<Comparison> all() {
        return List.of(new Comparison(
                "config",
                "`LiveProperties` change to 8 nodes",
                Metric.TIME,
                List.of(
                        new Contender("distsync", ConfigComparisons::liveProperties),
                        new Contender("plain topic", ConfigComparisons::topic))));
    }

    private static Trial liveProperties(Fixture fixture) {
        List<ConfigurableApplicationContext> nodes = nodes(fixture);
        Arrivals arrivals = new Arrivals();
        for (ConfigurableApplicationContext node : nodes) {
            LongConsumer listener = arrivals.newListener();
            node.getBean(ConfigNode.class).pool().onChange(pool -> listener.accept(pool.maxConnections()));
        }
        SyncConfig config = nodes.get(0).getBean(SyncConfig.class);
        AtomicLong version = new AtomicLong();
        Runnable write = () -> config.write(ConfigChange.of(ConfigDocument.DEFAULT_PROFILE, version.get())
                .set("pool.max-connections", Long.toString(version.incrementAndGet())));
        return Trial.ofTime(() -> arrivals.time(NODES, write), changes -> arrivals.verify());
    }

    private static Trial topic(Fixture fixture) {
        List<SyncService> services = nodes(fixture).stream()
                .map(node -> node.getBean(SyncService.class))
                .toList();
        Arrivals arrivals = new Arrivals();
        for (SyncService service : services) {
            LongConsumer listener = arrivals.newListener();
            service.sync(TOPIC).onChange(state -> listener.accept(state.value()));
        }
        Runnable write = () -> services.get(0).optimisticUpdate(TOPIC, limit -> limit + 1);
        return Trial.ofTime(() -> arrivals.time(NODES, write), changes -> arrivals.verify());
    }

    private static List<ConfigurableApplicationContext> nodes(Fixture fixture) {
        return fixture.shared(Applications.class, () -> {
                    String port =
                            "--spring.data.redis.port=" + fixture.startRedis().port();
                    return new Applications(Stream.generate(() -> fixture.own(ConfigNode.start(
                                    ConfigNode.IMPORT, "--sync.mode=redis", "--sync.timeout=30s", port)))
                            .limit(NODES)
                            .toList());
                })
                .nodes();
    }
}
