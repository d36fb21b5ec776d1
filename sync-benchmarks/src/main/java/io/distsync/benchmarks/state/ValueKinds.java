package io.distsync.benchmarks.state;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.benchmarks.runner.Checks;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/** Measures what the private copies of a mutable value cost. Each value has a counter and ten short texts. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(2)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 4, time = 1)
public class ValueKinds {

    private static final List<String> ITEMS =
            IntStream.range(0, 10).mapToObj(i -> "item-" + i).toList();

    /** The ways to write a state. */
    public enum Kind {
        FLAT_RECORD,
        RECORD_WITH_IMMUTABLE_LIST,
        RECORD_WITH_ARRAY_LIST,
        BEAN
    }

    private interface Counted {

        long count();

        Counted next();
    }

    record Flat(long count, String items) implements Counted {

        @Override
        public Flat next() {
            return new Flat(count + 1, items);
        }
    }

    record Cart(long count, List<String> items) implements Counted {

        @Override
        public Cart next() {
            return new Cart(count + 1, items);
        }
    }

    static final class Bean implements Counted {

        public long count;
        public List<String> items = new ArrayList<>(ITEMS);

        @Override
        public long count() {
            return count;
        }

        @Override
        public Bean next() {
            count++;
            return this;
        }
    }

    @Param
    public Kind kind = Kind.FLAT_RECORD;

    private final SyncService service = SyncService.local();
    private Topic<Counted> topic = Topic.of("unset", Counted.class);
    private DistributedSync<Counted> handle = service.sync(topic);
    private long updates;

    @Setup
    public void write() {
        Counted first = switch (kind) {
            case FLAT_RECORD -> new Flat(0, String.join(",", ITEMS));
            case RECORD_WITH_IMMUTABLE_LIST -> new Cart(0, ITEMS);
            case RECORD_WITH_ARRAY_LIST -> new Cart(0, new ArrayList<>(ITEMS));
            case BEAN -> new Bean();
        };
        topic = Topic.ofGeneric("updated", first.getClass());
        service.send(topic, first);
        service.send(topic.withName("read"), first);
        handle = service.sync(topic.withName("read"));
    }

    @Benchmark
    public Object update() {
        updates++;
        return service.optimisticUpdate(topic, Counted::next);
    }

    @Benchmark
    public Object read() {
        return handle.get();
    }

    @TearDown
    public void check() {
        Checks.require(
                "every update is stored",
                service.fetchLatest(topic).orElseThrow().value().count() == updates);
        service.close();
    }
}
