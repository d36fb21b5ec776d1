package io.distsync.registry.balance;

import io.distsync.internal.recipe.XxHash64;
import io.distsync.registry.ServiceInstance;
import java.util.Arrays;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Walks a {@link Ring} from the key's position to the first instance that has spare capacity. */
final class ConsistentHash implements LoadBalancer {

    /*
     * With m active jobs, an instance with weight w out of a total W may have up to ceil(5/4 * w/W * (m + 1)) jobs. In
     * integers, it has room if 4 W jobs < 5 w (m + 1). The bounds add up to more than m, so some instance has room. If
     * concurrent changes of the counts hide that instance, the key's own instance receives the call.
     */

    private static final long FACTOR_NUMERATOR = 5;
    private static final long FACTOR_DENOMINATOR = 4;

    private final TableCache<Table> tables;
    private final @Nullable JobCounts counts;
    private final LongSupplier randomness;

    ConsistentHash(@Nullable JobCounts counts, LongSupplier randomness) {
        this.tables = new TableCache<>(candidates -> new Table(new Ring(candidates), counts));
        this.counts = counts;
        this.randomness = randomness;
    }

    @Override
    public @Nullable ServiceInstance choose(Candidates candidates, @Nullable String key) {
        if (candidates.size() == 0) {
            return null;
        }
        Table table = tables.of(candidates);
        Ring ring = table.ring;
        int own = ring.pointOf(key == null ? randomness.getAsLong() : XxHash64.hash(key, 0));
        return ring.instanceAt(counts == null ? own : firstWithRoom(table, own, counts));
    }

    private static int firstWithRoom(Table table, int own, JobCounts counts) {
        Ring ring = table.ring;
        if (table.jobsAt(own) == 0) {
            return own; // An idle instance always has room.
        }
        long jobs = counts.total() + 1;
        int point = own;
        for (int passed = 0; passed < ring.size(); passed++) {
            if (table.hasRoom(point, jobs)) {
                return point;
            }
            point = ring.after(point);
        }
        return own;
    }

    @Override
    public @Nullable JobCounts jobCounts() {
        return counts;
    }

    /** A ring, and the jobs and weights of its instances by rank. */
    private static final class Table {

        private final Ring ring;
        private final IntSupplier[] jobs;
        private final int[] weights;
        private final long totalWeight;

        private Table(Ring ring, @Nullable JobCounts counts) {
            this.ring = ring;
            ServiceInstance[] instances = ring.byId();
            jobs = counts == null
                    ? new IntSupplier[0]
                    : Arrays.stream(instances).map(counts::of).toArray(IntSupplier[]::new);
            weights = Arrays.stream(instances).mapToInt(ServiceInstance::weight).toArray();
            totalWeight = Arrays.stream(weights).asLongStream().sum();
        }

        private int jobsAt(int point) {
            return jobs[ring.rankAt(point)].getAsInt();
        }

        private boolean hasRoom(int point, long totalJobs) {
            return FACTOR_DENOMINATOR * totalWeight * jobsAt(point)
                    < FACTOR_NUMERATOR * weights[ring.rankAt(point)] * totalJobs;
        }
    }
}
