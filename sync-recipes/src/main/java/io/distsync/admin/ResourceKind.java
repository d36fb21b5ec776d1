package io.distsync.admin;

import java.util.List;
import java.util.Optional;

/**
 * One section of the inventory, such as the locks or the jobs. An implementation reads the store, so every node gives the same
 * answer, whether or not it uses the resources.
 *
 * <p>The methods block for at most the service's timeout, and are thread-safe. Reading must leave nothing behind in the store or
 * in the service.
 */
public interface ResourceKind {

    /** Returns the name in requests, a plural noun in lower case such as {@code locks}. */
    String name();

    /** Returns one page of resources. Their details omit whatever only {@link #find} can afford to read. */
    ResourcePage list(ResourceQuery query);

    /**
     * Returns one resource with all its details.
     *
     * @param query selects among the parts of a large resource, such as the entries of a topic
     */
    Optional<Resource> find(String id, ResourceQuery query);

    /**
     * Returns the names of the arguments that an action takes. {@link SyncAdmin#perform} refuses all others. The default reads
     * them from the present offers of the resource. Override it if a resource may not list all of its offers.
     */
    default List<String> argumentsOf(Action action) {
        return find(action.id(), ResourceQuery.defaults()).stream()
                .flatMap(resource -> resource.actions().stream())
                .filter(offer -> offer.name().equals(action.name()))
                .flatMap(offer -> offer.arguments().stream())
                .distinct()
                .toList();
    }

    /**
     * Performs an action that a resource has offered. {@link SyncAdmin#perform} calls this method and audits the call.
     *
     * @throws IllegalArgumentException if the action is unknown or an argument is invalid
     * @throws StaleActionException if the target is gone, or differs from the one that the operator saw
     * @throws io.distsync.error.NotAppliedException if the action had no effect for another reason
     * @throws io.distsync.error.OutcomeUnknownException if the action may have had an effect
     */
    default void perform(Action action) {
        throw action.unknown();
    }
}
