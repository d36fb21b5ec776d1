package io.distsync.benchmarks.event;

import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Trial;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import tools.jackson.databind.json.JsonMapper;

/** The comparisons of the event store. Fifty threads append single events and wait for each reply. */
public final class EventComparisons {

    private static final int THREADS = 50;

    private EventComparisons() {}

    /** Returns the comparisons in the order of the table. */
    public static List<Comparison> all() {
        return List.of(new Comparison(
                "events",
                "50 threads append to 50 streams",
                Metric.RATE,
                List.of(
                        contender("distsync", ServiceJournal::onRedis, 50),
                        contender("script", ScriptJournal::start, 50))));
    }

    private static Contender contender(String name, Function<Fixture, Journal> journal, int streams) {
        return new Contender(name, fixture -> appends(journal.apply(fixture), streams));
    }

    /** Each thread rotates through its own share of the streams. */
    public static Trial appends(Journal journal, int streams) {
        List<String> names =
                IntStream.range(0, streams).mapToObj(i -> "order-" + i).toList();
        List<Runnable> threads = IntStream.range(0, THREADS)
                .mapToObj(AtomicInteger::new)
                .<Runnable>map(
                        next -> () -> journal.append(names.get(next.getAndAdd(THREADS) % streams), ItemAdded.SAMPLE))
                .toList();
        return Trial.ofRate(
                threads,
                appends -> Checks.requireEqual(
                        "number of events",
                        names.stream().mapToLong(journal::length).sum(),
                        appends));
    }

    /** Runs {@code INCR} and {@code XADD} in one script. It has no expectations, global order or safe retries. */
    private record ScriptJournal(RedisCommands<String, String> commands, String script) implements Journal {

        private static final String APPEND =
                "return redis.call('XADD', KEYS[1], '*', 'number', redis.call('INCR', KEYS[2]), 'type', ARGV[1], 'data', ARGV[2])";

        static Journal start(Fixture fixture) {
            RedisCommands<String, String> commands =
                    fixture.lettuce(fixture.startRedis()).connect().sync();
            return new ScriptJournal(commands, commands.scriptLoad(APPEND));
        }

        @Override
        public void append(String stream, ItemAdded event) {
            String[] keys = {stream, stream + ":number"};
            commands.evalsha(
                    script,
                    ScriptOutputType.VALUE,
                    keys,
                    "item-added",
                    JsonMapper.shared().writeValueAsString(event));
        }

        @Override
        public long length(String stream) {
            return commands.xlen(stream);
        }
    }
}
