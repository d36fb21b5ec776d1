package io.distsync.registry.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.internal.recipe.XxHash64;
import io.distsync.registry.ServiceInstance;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.tier.SlowTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@SlowTest
class ConsistentHashTest {

    private static final int KEYS = 2_000;

    /*
     * The golden values must never change, not even in a major release: processes of different releases must map a key
     * to the same instance. If one of these tests fails, fix the code.
     */

    @Test
    @DisplayName("R25: a key maps to the same instance in every process and release")
    void golden() {
        Candidates three = Candidates.of(List.of(Fleet.instance("a"), Fleet.instance("b"), Fleet.instance("c")));
        assertThat(assignments(three, "", "a", "user-1", "user-2", "order:42", "Köln", "\uD83D\uDE00"))
                .containsExactly("a", "a", "b", "c", "c", "c", "a");
    }

    @Test
    @DisplayName("R25: a key maps to the same weighted instance in every process and release")
    void goldenWithWeights() {
        Candidates weighted = Candidates.of(List.of(
                Fleet.instance("10.0.0.1:8080").withWeight(1),
                Fleet.instance("10.0.0.2:8080").withWeight(3),
                Fleet.instance("10.0.0.3:8080").withWeight(10)));
        assertThat(assignments(weighted, "k0", "k1", "k2", "k3", "k4", "k5", "k6", "k7"))
                .containsExactly(
                        "10.0.0.2:8080",
                        "10.0.0.3:8080",
                        "10.0.0.3:8080",
                        "10.0.0.3:8080",
                        "10.0.0.3:8080",
                        "10.0.0.3:8080",
                        "10.0.0.1:8080",
                        "10.0.0.3:8080");
    }

    @Test
    @DisplayName("R25: the mapping of 10,000 keys to 1,000 instances is the same in every process and release")
    void goldenSum() {
        StringBuilder all = new StringBuilder();
        Candidates thousand = Candidates.of(Fleet.of(1_000));
        LoadBalancer strategy = LoadBalancer.consistentHash();
        for (int i = 0; i < 10_000; i++) {
            all.append(instanceId(strategy, thousand, "key-" + i)).append('\n');
        }
        assertThat(Long.toHexString(XxHash64.hash(all.toString(), 0))).isEqualTo("2b1595656814b971");
    }

    @Test
    @DisplayName("R25: the order of the instances makes no difference")
    void orderOfInstances() {
        List<ServiceInstance> instances = new ArrayList<>(Fleet.weighted(3, 1, 4, 1, 5, 9, 2, 6));
        Map<String, String> before = assignments(instances);
        Collections.shuffle(instances, new Random(5));
        assertThat(assignments(instances)).isEqualTo(before);
    }

    @Test
    @DisplayName("R26: removing or restoring an instance moves only the keys of that instance")
    void leastDisruption() {
        List<ServiceInstance> all = Fleet.of(50);
        List<ServiceInstance> without = all.subList(1, 50);
        Map<String, String> before = assignments(all);
        Map<String, String> after = assignments(without);

        assertThat(before.values()).contains("i0");
        before.forEach((key, instanceId) -> {
            if (!instanceId.equals("i0")) {
                assertThat(after).containsEntry(key, instanceId);
            }
        });
    }

    @Test
    @DisplayName("removing an instance moves only its keys, for any weights")
    void leastDisruptionForAnyWeights() {
        RandomTrials.run(100, random -> {
            int[] weights = Fleet.ints(random.list(2, 10, () -> random.between(1, 5)));
            weights[0] = 5; // ring points depend on the largest weight, so that instance must stay
            List<ServiceInstance> all = Fleet.weighted(weights);
            List<ServiceInstance> without = all.subList(0, all.size() - 1);
            String gone = all.get(all.size() - 1).id();
            Map<String, String> before = assignments(all);
            Map<String, String> after = assignments(without);
            before.forEach((key, instanceId) -> {
                if (!instanceId.equals(gone)) {
                    assertThat(after).containsEntry(key, instanceId);
                }
            });
        });
    }

    @Test
    @DisplayName("R26: keys are spread in proportion to the weights, as evenly as 128 points allow")
    void spread() {
        // The share of an instance is the sum of 128 of 12,800 nearly exponential gaps. Its standard deviation is
        // 1/sqrt(128) = 8.8 %. Only one in 1,500 sets of 100 instances has a share beyond 4.5 standard deviations.
        int keys = 500_000;
        Candidates candidates = Candidates.of(Fleet.of(100));
        LoadBalancer strategy = LoadBalancer.consistentHash();
        Map<String, Integer> chosen = new HashMap<>();
        for (int i = 0; i < keys; i++) {
            chosen.merge(instanceId(strategy, candidates, "key-" + i), 1, Integer::sum);
        }
        assertThat(chosen).hasSize(100);
        assertThat(chosen.values())
                .allSatisfy(each -> assertThat(each / 5_000.0).isBetween(0.6, 1.4));

        Map<String, Integer> weighted = new HashMap<>();
        Candidates two = Candidates.of(Fleet.weighted(100, 300));
        for (int i = 0; i < keys; i++) {
            weighted.merge(instanceId(strategy, two, "key-" + i), 1, Integer::sum);
        }
        assertThat(weighted.getOrDefault("i1", 0) / (double) keys).isBetween(0.6, 0.9);
    }

    @Test
    @DisplayName("R25: a call without a key goes to any instance")
    void withoutKey() {
        SplittableRandom random = new SplittableRandom(3);
        LoadBalancer strategy = new ConsistentHash(null, random::nextLong);
        Candidates candidates = Candidates.of(Fleet.of(4));
        Map<String, Integer> chosen = new HashMap<>();
        for (int i = 0; i < 200; i++) {
            chosen.merge(
                    Objects.requireNonNull(strategy.choose(candidates, null)).id(), 1, Integer::sum);
        }
        assertThat(chosen).hasSize(4);
    }

    @Test
    @DisplayName("R27: a hot key loads no instance beyond 1.25 times its share")
    void hotKey() {
        JobCounts counts = JobCounts.inProcess();
        LoadBalancer strategy = LoadBalancer.consistentHash(counts);
        List<ServiceInstance> instances = Fleet.weighted(1, 1, 2, 4);
        Candidates candidates = Candidates.of(instances);
        for (int jobs = 1; jobs <= 800; jobs++) {
            counts.begin(Objects.requireNonNull(strategy.choose(candidates, "hot")));
            for (ServiceInstance instance : instances) {
                assertThat(counts.of(instance).getAsInt())
                        .isLessThanOrEqualTo((int) Math.ceil(1.25 * jobs * instance.weight() / 8));
            }
        }
    }

    @Test
    @DisplayName("R27: a key stays on its instance while that instance has capacity")
    void keyStaysWhileItsInstanceHasCapacity() {
        JobCounts counts = JobCounts.inProcess();
        LoadBalancer bounded = LoadBalancer.consistentHash(counts);
        LoadBalancer strict = LoadBalancer.consistentHash();
        Candidates candidates = Candidates.of(Fleet.of(20));
        for (int i = 0; i < KEYS; i++) {
            assertThat(instanceId(bounded, candidates, "key-" + i))
                    .isEqualTo(instanceId(strict, candidates, "key-" + i));
        }
        for (int i = 0; i < 20; i++) {
            counts.begin(candidates.get(i)); // each below ceil(1.25 * 21 / 20) = 2
        }
        for (int i = 0; i < KEYS; i++) {
            assertThat(instanceId(bounded, candidates, "key-" + i))
                    .isEqualTo(instanceId(strict, candidates, "key-" + i));
        }
    }

    @Test
    @DisplayName("R27: an instance is chosen even if the job counts are inconsistent")
    void contradictingCounts() {
        LoadBalancer strategy = LoadBalancer.consistentHash(new JobCounts() {
            @Override
            public IntSupplier of(ServiceInstance instance) {
                return () -> 1_000;
            }

            @Override
            public long total() {
                return 0;
            }

            @Override
            public Job begin(ServiceInstance instance) {
                return () -> {};
            }
        });
        Candidates candidates = Candidates.of(Fleet.of(5));
        assertThat(instanceId(strategy, candidates, "key"))
                .isEqualTo(instanceId(LoadBalancer.consistentHash(), candidates, "key"));
    }

    private static Map<String, String> assignments(List<ServiceInstance> instances) {
        LoadBalancer strategy = LoadBalancer.consistentHash();
        Candidates candidates = Candidates.of(instances);
        Map<String, String> assignments = new HashMap<>();
        IntStream.range(0, KEYS)
                .forEach(i -> assignments.put("key-" + i, instanceId(strategy, candidates, "key-" + i)));
        return assignments;
    }

    private static List<String> assignments(Candidates candidates, String... keys) {
        LoadBalancer strategy = LoadBalancer.consistentHash();
        return List.of(keys).stream()
                .map(key -> instanceId(strategy, candidates, key))
                .toList();
    }

    private static String instanceId(LoadBalancer strategy, Candidates candidates, String key) {
        return Objects.requireNonNull(strategy.choose(candidates, key)).id();
    }
}
