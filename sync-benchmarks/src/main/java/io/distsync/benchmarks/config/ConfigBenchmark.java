package io.distsync.benchmarks.config;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.benchmarks.Spread;
import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.SyncConfig;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.redis.RedisServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/** Measures how long a change takes to reach 8 nodes, and how much the import delays the start of a new JVM. */
public final class ConfigBenchmark {

    private static final int NODES = 8;
    private static final int WARM_UP_ROUNDS = 16;
    private static final String KEY = "pool.max-connections";
    private static final Topic<Integer> TOPIC = Topic.of("limit", Integer.class).withInitial(() -> 0);

    /** Its listeners bind the same record, as an application without live configuration would. */
    private static final Topic<Integer> BOUND_TOPIC =
            Topic.of("bound", Integer.class).withInitial(() -> 0);

    private final Map<String, List<Double>> figures = new LinkedHashMap<>();
    private final Semaphore arrivals = new Semaphore(0);

    /** One for each node. These configurations parse one number, so their figure excludes Spring Boot's binder. */
    private final List<SyncConfig> plainConfigs = new ArrayList<>();

    private int version;

    private ConfigBenchmark() {}

    /** Accepts the number of rounds, the number of changes in each round, and the number of rounds of startups. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        int rounds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 5;
        int changes = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 500;
        int startups = arguments.length > 2 ? Integer.parseInt(arguments[2]) : 3;
        run(rounds, changes, startups).forEach((name, values) -> System.out.println(name + ": " + Spread.of(values)));
    }

    static Map<String, List<Double>> run(int rounds, int changes, int startups)
            throws IOException, InterruptedException {
        ConfigBenchmark benchmark = new ConfigBenchmark();
        try (RedisServer server = RedisServer.start(RedisServer.Durability.NONE)) {
            benchmark.measurePropagation(server.port(), rounds, changes);
            for (int round = 0; round < startups; round++) {
                benchmark.measureStartup(server);
            }
        }
        return benchmark.figures;
    }

    private void measurePropagation(int port, int rounds, int changes) throws InterruptedException {
        List<ConfigurableApplicationContext> nodes = new ArrayList<>();
        try {
            while (nodes.size() < NODES) {
                ConfigurableApplicationContext node = ConfigNode.start(
                        ConfigNode.IMPORT,
                        "--sync.mode=redis",
                        "--sync.timeout=30s",
                        "--spring.data.redis.port=" + port);
                nodes.add(node);
                node.getBean(ConfigNode.class).pool().onChange(pool -> arrived(pool.maxConnections()));
                node.getBean(SyncService.class).sync(TOPIC).onChange(state -> arrived(state.value()));
                node.getBean(SyncService.class)
                        .sync(BOUND_TOPIC)
                        .onChange(state -> arrived(bind(state.value()).maxConnections()));
                SyncConfig plain = SyncConfig.builder(node.getBean(SyncService.class), "plain")
                        .build();
                plainConfigs.add(plain);
                plain.watch(
                                ConfigSnapshot.empty(List.of()),
                                snapshot -> Integer.valueOf(snapshot.values().getOrDefault(KEY, "0")))
                        .onChange(this::arrived);
            }
            compare(nodes.get(0), WARM_UP_ROUNDS * changes);
            figures.clear(); // The first comparison is the warm-up.
            for (int round = 0; round < rounds; round++) {
                compare(nodes.get(0), changes);
            }
        } finally {
            plainConfigs.forEach(SyncConfig::close);
            nodes.forEach(ConfigurableApplicationContext::close);
        }
    }

    /** Uses the cheapest binder: it has one source, no placeholders and the shared converters. */
    private static ConfigNode.Pool bind(int value) {
        return new Binder(new MapConfigurationPropertySource(Map.of(KEY, Integer.toString(value))))
                .bindOrCreate("pool", ConfigNode.Pool.class);
    }

    private void arrived(int value) {
        if (value > 0) {
            arrivals.release();
        }
    }

    private void compare(ApplicationContext writer, int changes) throws InterruptedException {
        SyncService service = writer.getBean(SyncService.class);
        SyncConfig config = writer.getBean(SyncConfig.class);
        List<Double> topicMillis = new ArrayList<>();
        List<Double> boundMillis = new ArrayList<>();
        List<Double> plainMillis = new ArrayList<>();
        List<Double> configMillis = new ArrayList<>();
        for (int i = 0; i < changes; i++) {
            int next = ++version;
            topicMillis.add(millisUntilAllNodes(() -> service.optimisticUpdate(TOPIC, previous -> next)));
            boundMillis.add(millisUntilAllNodes(() -> service.optimisticUpdate(BOUND_TOPIC, previous -> next)));
            ConfigChange change =
                    ConfigChange.of(ConfigDocument.DEFAULT_PROFILE, next - 1L).set(KEY, Integer.toString(next));
            plainMillis.add(millisUntilAllNodes(() -> plainConfigs.get(0).write(change)));
            configMillis.add(millisUntilAllNodes(() -> config.write(change)));
        }
        double topic = Spread.of(topicMillis).median();
        double configuration = Spread.of(configMillis).median();
        add("topic change, ms", topic);
        add("configuration change, ms", configuration);
        add("configuration / topic", configuration / topic);
        add("topic with a binder / topic", Spread.of(boundMillis).median() / topic);
        add("configuration without the binder / topic", Spread.of(plainMillis).median() / topic);
    }

    private double millisUntilAllNodes(Runnable write) throws InterruptedException {
        long begin = System.nanoTime();
        write.run();
        if (!arrivals.tryAcquire(NODES, 60, TimeUnit.SECONDS)) {
            throw new IllegalStateException("change " + version + " did not reach all nodes");
        }
        return (System.nanoTime() - begin) / 1e6;
    }

    private void measureStartup(RedisServer server) throws IOException {
        int closedPort = Ports.free();
        double baseline = start(closedPort, "--spring.config.import=").millis();
        Startup reachable = start(server.port(), ConfigNode.IMPORT);
        add("startup without the import, ms", baseline);
        add("delay if Redis responds, ms", reachable.millis() - baseline);
        add("started with the stored value", reachable.value() == version ? 1 : 0);
        add(
                "delay if the port is closed, ms",
                start(closedPort, ConfigNode.IMPORT).millis() - baseline);
        server.pause();
        try {
            add(
                    "delay if Redis is silent, ms",
                    start(server.port(), ConfigNode.IMPORT).millis() - baseline);
        } finally {
            server.resume();
        }
    }

    private record Startup(double millis, int value) {}

    private static Startup start(int port, String argument) throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xms128m",
                        "-Xmx128m",
                        "-XX:+AlwaysPreTouch",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ConfigNode.class.getName(),
                        "--sync.mode=redis",
                        "--spring.data.redis.port=" + port,
                        argument)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher result = Pattern.compile("(?m)^(\\d+) (\\d+)$").matcher(output);
        if (!result.find()) {
            throw new IllegalStateException("the node did not start: " + output);
        }
        return new Startup(Double.parseDouble(result.group(1)), Integer.parseInt(result.group(2)));
    }

    private void add(String name, double value) {
        figures.computeIfAbsent(name, key -> new ArrayList<>()).add(value);
    }
}
