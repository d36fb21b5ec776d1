package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.ScriptedBackend.Fault;
import io.distsync.StateModel.Input;
import io.distsync.StateModel.Output;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.testsupport.history.HistoryRecorder;
import io.distsync.testsupport.history.LinearizabilityChecker;
import io.distsync.testsupport.history.Verdict;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Records the results of concurrent calls and checks that some sequential order of the calls explains them all. */
@Timeout(120)
class SyncServiceHistoryTest {

    private static final Duration SHORT = Duration.ofMillis(200);

    private final Random seeds = new Random();

    @RepeatedTest(10)
    @DisplayName("S1: calls of several threads through one service are linearizable")
    void callsThroughOneServiceAreLinearizable() {
        check(new Scenario(1, 4, 60, Network.NONE));
    }

    @RepeatedTest(10)
    @DisplayName("S1: calls through two services on one store are linearizable")
    void callsThroughTwoServicesAreLinearizable() {
        check(new Scenario(2, 4, 40, Network.NONE));
    }

    @RepeatedTest(5)
    @DisplayName("S13: calls are linearizable when requests and replies are lost")
    void callsWithLostMessagesAreLinearizable() {
        check(new Scenario(2, 4, 20, Network.LOSSY));
    }

    @RepeatedTest(10)
    @DisplayName("S33: concurrent calls are linearizable when replies are slow and some commits fail")
    void callsWithSlowRepliesAreLinearizable() {
        check(new Scenario(1, 6, 100, Network.SLOW));
        check(new Scenario(2, 8, 40, Network.SLOW));
    }

    @FullBuildTest
    @Test
    @Timeout(900)
    @DisplayName("S1, S13: hundreds of histories are linearizable")
    void manyHistoriesAreLinearizable() {
        for (int i = 0; i < 200; i++) {
            check(new Scenario(1, 3, 100, Network.NONE));
            check(new Scenario(3, 6, 50, Network.NONE));
            check(new Scenario(2, 4, 30, Network.LOSSY));
            check(new Scenario(1, 6, 100, Network.SLOW));
            check(new Scenario(2, 8, 40, Network.SLOW));
        }
    }

    private enum Network {
        /** The store is local. */
        NONE,
        /** More than half of the commits suffer a fault. */
        LOSSY,
        /** Replies are delayed, and a few commits suffer a fault. */
        SLOW
    }

    private record Scenario(int services, int threads, int calls, Network network) {}

    private void check(Scenario scenario) {
        long seed = seeds.nextLong();
        HistoryRecorder<Input, Output> history = new HistoryRecorder<>();
        AtomicInteger notApplied = new AtomicInteger();
        List<ScriptedBackend> connections = new ArrayList<>();
        boolean local = scenario.network() == Network.NONE;
        ExecutorService wire = Executors.newSingleThreadExecutor(work -> new Thread(work, "wire"));
        try (Nodes nodes = new Nodes(local ? new LocalFixture() : new ScriptedFixture(connections::add))) {
            List<SyncService> services = new ArrayList<>();
            for (int i = 0; i < scenario.services(); i++) {
                services.add(
                        nodes.open(builder -> scenario.network() == Network.LOSSY ? builder.timeout(SHORT) : builder));
            }
            Topic<Counter> topic = nodes.counters();
            if (!local) {
                Fault randomFault = new RandomFault(new Random(seed), scenario.network() == Network.LOSSY ? 20 : 200);
                Fault fault = scenario.network() == Network.LOSSY ? randomFault : Fault.over(wire, randomFault);
                connections.forEach(connection -> connection.always(fault));
                connections.get(0).always(Fault.pass());
            }
            Together.run(scenario.threads(), thread -> {
                Random random = new Random(seed + thread);
                Caller caller = new Caller(services.get(thread % services.size()), topic, random);
                for (int i = 0; i < scenario.calls(); i++) {
                    Input input = caller.choose();
                    HistoryRecorder<Input, Output>.Call call = history.begin(thread, input);
                    try {
                        call.answered(caller.call(input));
                    } catch (OutcomeUnknownException e) {
                        call.unknown();
                    } catch (NotAppliedException e) {
                        notApplied.incrementAndGet();
                        call.notApplied();
                    }
                }
            });
            connections.forEach(connection -> connection.always(Fault.pass()));
        } finally {
            wire.shutdown();
        }
        Verdict verdict = new LinearizabilityChecker<>(new StateModel()).check(history.operations());
        assertThat(verdict.isLinearizable()).as("seed %s: %s", seed, verdict).isTrue();
        if (local) {
            assertThat(notApplied)
                    .as("calls that were not applied although no fault was injected")
                    .hasValue(0);
            assertThat(history.operations()).hasSize(scenario.threads() * scenario.calls());
        }
    }

    /** Chooses and makes random calls. Confined to one thread. */
    private static final class Caller {

        private final SyncService service;
        private final Topic<Counter> topic;
        private final Random random;
        private Version seen = Version.ABSENT;

        Caller(SyncService service, Topic<Counter> topic, Random random) {
            this.service = service;
            this.topic = topic;
            this.random = random;
        }

        Input choose() {
            int choice = random.nextInt(20);
            if (choice < 8) {
                return new Input.Add(1 + random.nextInt(9));
            }
            if (choice < 11) {
                return new Input.Add(0);
            }
            if (choice < 14) {
                return new Input.CompareAndSet(seen.revision(), random.nextInt(1_000));
            }
            if (choice < 16) {
                return new Input.Send(random.nextInt(1_000));
            }
            return choice < 18 ? new Input.Fetch() : new Input.Delete();
        }

        Output call(Input input) {
            if (input instanceof Input.Add add) {
                return state(service.optimisticUpdate(topic, state -> state.plus(add.delta())));
            }
            if (input instanceof Input.Send send) {
                return state(service.send(topic, Counter.of(send.value())));
            }
            if (input instanceof Input.CompareAndSet compare) {
                CasResult<Counter> result = service.compareAndSet(topic, seen, Counter.of(compare.value()));
                Output.Stored current = state(result.current());
                return result.isCommitted() ? current : new Output.Conflict(current);
            }
            if (input instanceof Input.Delete) {
                boolean deleted = service.delete(topic);
                seen = Version.ABSENT;
                return new Output.Deleted(deleted);
            }
            return service.fetchLatest(topic).map(this::state).orElse(Output.Stored.ABSENT);
        }

        private Output.Stored state(Versioned<Counter> versioned) {
            if (!versioned.present()) {
                seen = Version.ABSENT;
                return Output.Stored.ABSENT;
            }
            seen = versioned.version();
            return new Output.Stored(true, seen.revision(), versioned.value().value());
        }
    }

    /** Injects a random fault into a commit. */
    private static final class RandomFault implements Fault {

        private final Random random;
        private final int range;

        /** Creates a fault that affects 12 out of {@code range} commits on average. */
        RandomFault(Random random, int range) {
            this.random = random;
            this.range = range;
        }

        @Override
        public CompletionStage<CommitResult> intercept(
                Commit commit, Function<Commit, CompletionStage<CommitResult>> store) {
            int choice;
            synchronized (random) {
                choice = random.nextInt(range);
            }
            Fault fault = choice < 4
                    ? Fault.requestLost()
                    : choice < 8
                            ? Fault.replyLost()
                            : choice < 10 ? Fault.unavailable() : choice < 12 ? Fault.duplicated() : Fault.pass();
            return fault.intercept(commit, store);
        }
    }
}
