package io.distsync.registry.balance;

import io.distsync.registry.InstanceFilters;
import io.distsync.registry.InstanceStatus;
import io.distsync.registry.ServiceInstance;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * An immutable list of the instances that may receive a call: those that are {@link InstanceStatus#UP} and have a
 * positive weight, in their original order. Strategies cache tables by the identity of this object, so create it once
 * per instance list, not once per call.
 */
public final class Candidates {

    private final ServiceInstance[] instances;

    private Candidates(ServiceInstance[] instances) {
        this.instances = instances;
    }

    /** Selects the instances that may receive a call. */
    public static Candidates of(List<ServiceInstance> instances) {
        return new Candidates(
                instances.stream().filter(InstanceFilters.available()).toArray(ServiceInstance[]::new));
    }

    /** Returns the candidates that are not ejected, or all candidates if all are ejected. */
    Candidates without(Set<String> ejectedIds) {
        ServiceInstance[] rest = List.of(instances).stream()
                .filter(instance -> !ejectedIds.contains(instance.id()))
                .toArray(ServiceInstance[]::new);
        return rest.length == 0 ? this : new Candidates(rest);
    }

    /** Returns the number of candidates. */
    public int size() {
        return instances.length;
    }

    /**
     * Returns the candidate at the index.
     *
     * @param index from 0 to {@code size() - 1}
     */
    public ServiceInstance get(int index) {
        return instances[index];
    }

    ServiceInstance[] toArray() {
        return instances.clone();
    }

    int[] mapToInt(ToIntFunction<ServiceInstance> function) {
        int[] values = new int[instances.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = function.applyAsInt(instances[i]);
        }
        return values;
    }
}
