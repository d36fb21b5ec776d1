package io.distsync;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Traces writes from the caller to the store and on to the listeners of other nodes. The {@linkplain Span#headers()
 * headers} of a call are propagated with its changes. The service calls these methods on its working threads, so they
 * must return quickly, must not block and must not throw.
 */
public interface SyncTracing {

    /** Traces nothing, which allows the service to skip creating spans. */
    SyncTracing NONE = new SyncTracing() {
        @Override
        public boolean isEnabled() {
            return false;
        }
    };

    /** Returns whether the service should trace. */
    default boolean isEnabled() {
        return true;
    }

    /**
     * Starts the span of a write, on the caller's thread. The span may end on any thread.
     *
     * @param operation {@code update}, {@code send}, {@code delete}, {@code compare_and_set} or {@code commit}
     */
    default Span call(String topic, String operation) {
        return Span.NONE;
    }

    /**
     * Starts the span of a commit, on any thread. Each retry has its own span.
     *
     * @param first the span of the first call in the commit
     * @param calls the number of calls in the commit
     */
    default Span commit(String topic, Span first, int calls) {
        return Span.NONE;
    }

    /**
     * Calls a listener on the current thread.
     *
     * @param listener the listener's name
     * @param headers the headers of the first delivered change that has headers. Empty if the listener receives a state
     *     instead of a change
     * @param call the listener call. Implementations must run it exactly once and propagate its exceptions
     */
    default void deliver(String topic, String listener, Map<String, String> headers, Call call) throws Exception {
        call.run();
    }

    /** A call of a listener. */
    @FunctionalInterface
    interface Call {
        /** Calls the listener. */
        void run() throws Exception;
    }

    /** A traced unit of work. */
    interface Span {

        /** A span that records nothing and has no headers. */
        Span NONE = new Span() {};

        /**
         * Returns the headers to propagate with the changes of this call. The service takes them in the map's order and
         * skips each header that would break a limit of {@link io.distsync.version.Limits#checkHeaders}. Put the most
         * important headers first.
         */
        default Map<String, String> headers() {
            return Map.of();
        }

        /**
         * Ends the span. The service calls this method once.
         *
         * @param outcome for a call: {@code applied}, {@code conflict} (a failed comparison), {@code not_applied},
         *     {@code unknown} or {@code failed} (a bad argument or an exception from the function). For a commit:
         *     {@code committed}, {@code conflict}, {@code too_old} or {@code failed}
         * @param failure the exception, or {@code null} if there was none
         */
        default void end(String outcome, @Nullable Throwable failure) {}
    }
}
