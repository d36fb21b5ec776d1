package io.distsync.registry.balance;

import io.distsync.registry.ServiceInstance;
import java.util.List;
import java.util.stream.IntStream;

/** Creates service instances with predictable ids. */
final class Fleet {

    private Fleet() {}

    static ServiceInstance instance(String id) {
        return ServiceInstance.of("orders", "localhost", 8080).withId(id);
    }

    /** Returns one instance for each weight, with the ids i0, i1 and so on. */
    static List<ServiceInstance> weighted(int... weights) {
        return IntStream.range(0, weights.length)
                .mapToObj(i -> instance("i" + i).withWeight(weights[i]))
                .toList();
    }

    /** Returns the given number of instances with equal weights. */
    static List<ServiceInstance> of(int size) {
        return weighted(IntStream.generate(() -> 1).limit(size).toArray());
    }

    static int[] ints(List<Integer> values) {
        return values.stream().mapToInt(Integer::intValue).toArray();
    }
}
