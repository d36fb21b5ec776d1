package io.distsync.registry;

import io.distsync.version.Version;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * An immutable list of the instances of a service. A view replaces its snapshot only when the instances change, so
 * callers can cache derived data for as long as the view returns the same object.
 */
public final class ServiceSnapshot {

    private static final Comparator<ServiceInstance> BY_ID = Comparator.comparing(ServiceInstance::id);

    private final String service;
    private final Version version;
    private final List<ServiceInstance> all;
    private final List<ServiceInstance> available;

    private ServiceSnapshot(String service, Version version, List<ServiceInstance> sorted) {
        this.service = service;
        this.version = version;
        this.all = sorted;
        this.available = sorted.stream().filter(InstanceFilters.available()).toList();
    }

    /** Creates a snapshot of the given instances, typically for a test. */
    public static ServiceSnapshot of(String service, Collection<ServiceInstance> instances) {
        return of(service, Version.ABSENT, instances);
    }

    static ServiceSnapshot of(String service, Version version, Collection<ServiceInstance> instances) {
        return new ServiceSnapshot(
                service, version, instances.stream().sorted(BY_ID).toList());
    }

    /** Returns the name of the service whose instances this snapshot lists. */
    public String service() {
        return service;
    }

    /** Returns the version of the last change in this snapshot, or {@link Version#ABSENT} before the first load. */
    public Version version() {
        return version;
    }

    /** Returns all instances regardless of status. They are sorted by id, so every node sees the same order. */
    public List<ServiceInstance> all() {
        return all;
    }

    /** Returns the instances that are {@link InstanceStatus#UP} and have a positive weight, sorted by id. */
    public List<ServiceInstance> available() {
        return available;
    }

    /** Returns the instance with the given id, if it is listed. */
    public Optional<ServiceInstance> find(String id) {
        int low = 0;
        int high = all.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            ServiceInstance found = all.get(middle);
            int order = found.id().compareTo(id);
            if (order == 0) {
                return Optional.of(found);
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return Optional.empty();
    }

    /** Returns all instances that match the filter, sorted by id. See {@link InstanceFilters}. */
    public List<ServiceInstance> matching(Predicate<? super ServiceInstance> filter) {
        return all.stream().filter(filter).toList();
    }

    @Override
    public String toString() {
        return "'" + service + "' at " + version + ": " + available.size() + " of " + all.size()
                + " instances available";
    }
}
