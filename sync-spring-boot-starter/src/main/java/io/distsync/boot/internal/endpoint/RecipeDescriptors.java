package io.distsync.boot.internal.endpoint;

import io.distsync.election.ElectionStatus;
import io.distsync.election.Leader;
import io.distsync.lease.HoldStatus;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.ServiceView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.SanitizableData;

/** The endpoint's descriptions of the locks, semaphores, elections and services of this node. */
public final class RecipeDescriptors {

    private RecipeDescriptors() {}

    /**
     * Describes the holders and waiters of a lock or semaphore on this node.
     *
     * @param waiting the number of waiters on this node
     */
    public record HoldDescriptor(String name, List<GrantDescriptor> held, int waiting) {

        static HoldDescriptor of(HoldStatus status) {
            return new HoldDescriptor(
                    status.name(),
                    status.grants().stream().map(GrantDescriptor::of).toList(),
                    status.waiting());
        }
    }

    /**
     * Describes a grant that this node holds. A shared lock or a semaphore can have several grants.
     *
     * @param token the fencing token as text
     * @param remainingMillis the time until the grant expires unless it is renewed
     */
    public record GrantDescriptor(String token, Instant since, long remainingMillis) {

        static GrantDescriptor of(HoldStatus.Grant grant) {
            return new GrantDescriptor(
                    grant.token().toString(), grant.since(), grant.remaining().toMillis());
        }
    }

    /**
     * Describes an election that this node has joined or observes.
     *
     * @param leader the last known leader
     * @param leading whether this node is certain to be the leader
     */
    public record ElectionDescriptor(String name, @Nullable LeaderDescriptor leader, boolean leading) {

        static ElectionDescriptor of(ElectionStatus status) {
            return new ElectionDescriptor(status.name(), LeaderDescriptor.of(status.leader()), status.term() != null);
        }
    }

    /**
     * Describes a leader.
     *
     * @param token the fencing token as text
     */
    public record LeaderDescriptor(String owner, int priority, String token, Instant since) {

        static @Nullable LeaderDescriptor of(@Nullable Leader leader) {
            return leader == null
                    ? null
                    : new LeaderDescriptor(
                            leader.owner(), leader.priority(), leader.token().toString(), leader.since());
        }
    }

    /**
     * Describes a service that this node subscribes to.
     *
     * @param status the state of the view: {@code CURRENT}, {@code STALE} or {@code RESYNCING}
     */
    public record ServiceViewDescriptor(String name, String status, List<InstanceDescriptor> instances) {

        static ServiceViewDescriptor of(ServiceView view, Map<String, Instant> ejected, boolean showValues) {
            List<ServiceInstance> known = view.isLoaded() ? view.all() : List.of();
            return new ServiceViewDescriptor(
                    view.service(),
                    view.status().state().name(),
                    known.stream()
                            .map(each -> InstanceDescriptor.of(each, ejected.get(each.id()), showValues))
                            .toList());
        }
    }

    /**
     * Describes a service instance.
     *
     * @param metadata the metadata, with asterisks in place of hidden values
     * @param ejectedUntil the time until which a balancer on this node excludes the instance
     */
    public record InstanceDescriptor(
            String id,
            String host,
            int port,
            String status,
            int weight,
            String pool,
            String zone,
            Map<String, String> metadata,
            @Nullable Instant ejectedUntil) {

        static InstanceDescriptor of(ServiceInstance instance, @Nullable Instant ejectedUntil, boolean showValues) {
            Map<String, String> metadata = new TreeMap<>(instance.metadata());
            if (!showValues) {
                metadata.replaceAll((key, value) -> SanitizableData.SANITIZED_VALUE);
            }
            return new InstanceDescriptor(
                    instance.id(),
                    instance.host(),
                    instance.port(),
                    instance.status().name(),
                    instance.weight(),
                    instance.pool(),
                    instance.zone(),
                    metadata,
                    ejectedUntil);
        }
    }
}
