package io.distsync.event;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import io.distsync.internal.service.RawTopic;
import io.distsync.internal.value.Content;
import io.distsync.internal.value.Mutability;
import java.lang.reflect.Constructor;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each replay its own copy of a decider's initial state. Otherwise an {@code evolve} that works in place would carry the
 * events of one stream into all others. Thread-safe.
 */
final class InitialStates<S> {

    private static final Logger log = LoggerFactory.getLogger(InitialStates.class);
    private static final LogLimiter LOG_LIMITER = new LogLimiter();

    private final S initial;
    private final Content content;
    private final @Nullable Supplier<S> copies;

    InitialStates(S initial, RawTopic topic) {
        this.initial = initial;
        this.content = Content.of(initial);
        if (Mutability.isImmutable(initial)) {
            copies = () -> initial;
        } else {
            S constructed = construct();
            copies = constructed != null && content.matches(constructed)
                    ? () -> Objects.requireNonNull(construct())
                    : topic.copiesOf(initial);
        }
        if (copies == null && !content.isKnown()) {
            String type = initial.getClass().getName();
            if (LOG_LIMITER.isFirst(LogEvent.EVENT_STATE_SHARED, type)) {
                LogEvent.EVENT_STATE_SHARED
                        .on(log)
                        .log(
                                "A mutable state of type {} may be wrong: it cannot be copied, so all streams start from the same object."
                                        + " Return a new state from evolve",
                                type);
            }
        }
    }

    /** Many aggregates hide their fields from the codec, but start as their no-argument constructor leaves them. */
    @SuppressWarnings("unchecked") // the class is that of an S
    private @Nullable S construct() {
        try {
            Constructor<?> constructor = initial.getClass().getDeclaredConstructor();
            return constructor.trySetAccessible() ? (S) constructor.newInstance() : null;
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    S next() {
        return copies == null ? initial : copies.get();
    }

    /** Throws if the decider has changed an initial state that cannot be copied. */
    void requireIntact() {
        if (copies == null && content.isKnown() && !content.matches(initial)) {
            throw new IllegalStateException(
                    "the decider has changed its initial state, which all streams share because a "
                            + initial.getClass().getName()
                            + " cannot be copied; return a new state from evolve, or start from a no-argument constructor "
                            + "that sets the same values each time");
        }
    }
}
