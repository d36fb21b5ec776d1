package io.distsync.benchmarks.config;

import io.distsync.boot.LiveProperties;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;
import org.springframework.context.ConfigurableApplicationContext;

/** Compares {@link LiveProperties#get()} with a volatile field and with a lookup in the environment. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 500, timeUnit = TimeUnit.MILLISECONDS)
@Measurement(iterations = 5, time = 300, timeUnit = TimeUnit.MILLISECONDS)
@Fork(1)
public class ConfigRead {

    private final ConfigurableApplicationContext context =
            ConfigNode.start(ConfigNode.IMPORT, "--pool.max-connections=1");
    private final LiveProperties<ConfigNode.Pool> live =
            context.getBean(ConfigNode.class).pool();
    private volatile ConfigNode.Pool field = live.get();

    @Benchmark
    public int liveProperties() {
        return live.get().maxConnections();
    }

    @Benchmark
    public int volatileField() {
        return field.maxConnections();
    }

    @Benchmark
    public int environment() {
        return context.getEnvironment().getRequiredProperty("pool.max-connections", Integer.class);
    }

    @TearDown
    public void close() {
        context.close();
    }
}
