package io.distsync.registry.balance;

import io.distsync.internal.concurrent.Randomness;
import io.distsync.registry.ServiceInstance;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A strategy that chooses the instance for the next call. Strategies are thread-safe and perform no I/O. They may
 * compute a table when the candidates change, and allocate nothing otherwise. Use one strategy object per service,
 * because it caches only one table.
 *
 * <p>Every strategy except {@link #roundRobin()} respects {@link ServiceInstance#weight() weights}.
 */
@FunctionalInterface
public interface LoadBalancer {

    /**
     * Returns the instance for the next call.
     *
     * @param key the routing key for consistent hashing; other strategies ignore it
     * @return {@code null} if no candidate can take the call. The strategies of this interface return {@code null} only
     *     if there are no candidates
     */
    @Nullable
    ServiceInstance choose(Candidates candidates, @Nullable String key);

    /** Returns the counts in which callers must record their jobs, or {@code null} if the strategy uses none. */
    default @Nullable JobCounts jobCounts() {
        return null;
    }

    /** Chooses the instances in turn, from a random start. All positive weights count as equal. */
    static LoadBalancer roundRobin() {
        return new RoundRobin(Candidates::toArray, RoundRobin.randomStart());
    }

    /**
     * Chooses the instances in the order of nginx's smooth weighted round robin, from a random start. Weights are exact
     * if their sum, divided by their greatest common divisor, is at most 65,536. Otherwise shares are rounded to
     * multiples of 1/65,536, or to 1/8 of an average share with more than 8,192 instances. No share is rounded to 0.
     */
    static LoadBalancer weightedRoundRobin() {
        return new RoundRobin(SmoothOrder::of, RoundRobin.randomStart());
    }

    /** Chooses a random instance, with a probability proportional to its weight. */
    static LoadBalancer random() {
        return random(LoadBalancer::randomBits);
    }

    /** Creates the strategy with a custom source of random numbers. The source must be thread-safe. */
    static LoadBalancer random(LongSupplier randomness) {
        return new RandomChoice(randomness);
    }

    /**
     * Chooses the instance with the fewest jobs relative to its weight. If most instances are idle, the choice is
     * roughly proportional to the weights. If none is idle, the strategy scans all instances; {@link
     * #powerOfTwoChoices} avoids that cost. An instance that fails fast attracts calls, unless it is ejected.
     */
    static LoadBalancer leastConnections(JobCounts counts) {
        return leastConnections(counts, LoadBalancer::randomBits);
    }

    /** Creates the strategy with a custom source of random numbers. The source must be thread-safe. */
    static LoadBalancer leastConnections(JobCounts counts, LongSupplier randomness) {
        return new LeastConnections(counts, randomness);
    }

    /**
     * Draws two instances by weight and chooses the one with fewer jobs relative to its weight. (Mitzenmacher, The
     * Power of Two Choices in Randomized Load Balancing, 2001.) If most instances are idle, it acts like {@link
     * #random()}.
     */
    static LoadBalancer powerOfTwoChoices(JobCounts counts) {
        return powerOfTwoChoices(counts, LoadBalancer::randomBits);
    }

    /** Creates the strategy with a custom source of random numbers. The source must be thread-safe. */
    static LoadBalancer powerOfTwoChoices(JobCounts counts, LongSupplier randomness) {
        return new PowerOfTwoChoices(counts, randomness);
    }

    /**
     * Sends calls with the same key to the same instance. When an instance leaves or joins, only its own keys move. If
     * weights differ and the highest weight changes, some other keys move too. The choice depends only on the key and
     * the candidates' ids and weights, and is the same in every process and release. A call without a key goes to a
     * random instance.
     */
    static LoadBalancer consistentHash() {
        return new ConsistentHash(null, LoadBalancer::randomBits);
    }

    /**
     * Works like {@link #consistentHash()}, but skips instances that have more than 1.25 times their share of the
     * active jobs. (Mirrokni, Thorup, Zadimoghaddam, Consistent Hashing with Bounded Loads, 2018.)
     */
    static LoadBalancer consistentHash(JobCounts counts) {
        return new ConsistentHash(counts, LoadBalancer::randomBits);
    }

    private static long randomBits() {
        return Randomness.current().nextLong();
    }
}
