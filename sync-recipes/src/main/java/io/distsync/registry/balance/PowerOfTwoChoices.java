package io.distsync.registry.balance;

import io.distsync.registry.ServiceInstance;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Compares two random instances. If both draws give the same instance, its neighbour becomes the second. */
final class PowerOfTwoChoices implements LoadBalancer {

    private final TableCache<CandidateLoads> loads;
    private final JobCounts counts;
    private final LongSupplier randomness;

    PowerOfTwoChoices(JobCounts counts, LongSupplier randomness) {
        this.loads = new TableCache<>(candidates -> new CandidateLoads(candidates, counts));
        this.counts = counts;
        this.randomness = randomness;
    }

    @Override
    public @Nullable ServiceInstance choose(Candidates candidates, @Nullable String key) {
        return candidates.size() == 0 ? null : candidates.get(lessLoaded(loads.of(candidates)));
    }

    private int lessLoaded(CandidateLoads present) {
        int one = present.draw(randomness.getAsLong());
        int other = present.draw(randomness.getAsLong());
        if (other == one) {
            other = one + 1 < present.size() ? one + 1 : 0;
        }
        return present.isLess(present.jobs(other), other, present.jobs(one), one) ? other : one;
    }

    @Override
    public JobCounts jobCounts() {
        return counts;
    }
}
