package io.distsync.internal.write;

import io.distsync.internal.call.TopicClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Calls every update function, outside the topic's monitor. Detects a function that writes to its own topic. */
final class FunctionCaller {

    /** The topics in whose functions a thread is. An empty list keeps no class loader reachable. */
    private static final ThreadLocal<List<TopicClient<?>>> ENTERED = ThreadLocal.withInitial(() -> new ArrayList<>(2));

    private FunctionCaller() {}

    static <T> T call(TopicClient<?> topic, UnaryOperator<T> function, T before) {
        List<TopicClient<?>> entered = ENTERED.get();
        entered.add(topic);
        T after;
        try {
            after = function.apply(before);
        } finally {
            entered.remove(entered.size() - 1);
        }
        if (after == null) {
            throw new NullPointerException("the update function of topic '" + topic.givenName()
                    + "' returned null; return the state unchanged, or delete it");
        }
        return after;
    }

    /**
     * Rejects a write from inside an update function of the same topic, because the write could wait for the function.
     *
     * @return whether the thread is in a function of another topic
     */
    static boolean requireOutsideOwnFunction(TopicClient<?> topic) {
        List<TopicClient<?>> entered = ENTERED.get();
        if (entered.contains(topic)) {
            throw new IllegalStateException("an update function of topic '" + topic.givenName()
                    + "' must not update its own topic: return the new state instead");
        }
        return !entered.isEmpty();
    }
}
