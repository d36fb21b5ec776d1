package io.distsync.boot.internal.listener;

import io.distsync.boot.internal.method.Ownership;
import io.distsync.internal.context.MethodListener;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The terms and shards for which one run of a listener has received the contents. A <em>part</em> has one element of each ownership, so a
 * method that needs both a leadership and shards takes all its shards over again in a new term.
 */
final class ListenerDuty implements MethodListener.Duty {

    /* Threads. The listener's task calls the methods of the interface. Any thread may call wake() and includes(). */

    private final List<Ownership> ownerships;
    private Set<List<Object>> served = Set.of();
    private volatile Set<Object> included = Set.of();
    private volatile Runnable wake = () -> {};

    ListenerDuty(List<Ownership> ownerships) {
        this.ownerships = ownerships;
    }

    @Override
    public void wakeWith(Runnable action) {
        wake = action;
    }

    void wake() {
        wake.run();
    }

    @Override
    public void takeOver(Runnable calls) {
        Set<List<Object>> held = heldParts();
        if (held.equals(served)) {
            return;
        }
        Set<List<Object>> gained = new HashSet<>(held);
        gained.removeAll(served);
        if (!gained.isEmpty()) {
            serve(gained);
            calls.run();
        }
        serve(held);
    }

    private void serve(Set<List<Object>> parts) {
        served = parts;
        included = parts.stream().flatMap(List::stream).collect(Collectors.toSet());
    }

    @Override
    public boolean isActive() {
        return !served.isEmpty() && !Collections.disjoint(served, heldParts());
    }

    /** Returns whether the present calls are for this term or shard. */
    boolean includes(Object held) {
        return included.contains(held);
    }

    private Set<List<Object>> heldParts() {
        Set<List<Object>> parts = Set.of(List.of());
        for (Ownership ownership : ownerships) {
            List<?> held = ownership.held();
            parts = parts.stream()
                    .flatMap(part -> held.stream()
                            .map(each -> Stream.concat(part.stream(), Stream.of(each))
                                    .toList()))
                    .collect(Collectors.toSet());
        }
        return parts;
    }
}
