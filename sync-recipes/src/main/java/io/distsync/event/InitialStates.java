package io.distsync.event;

import io.distsync.internal.service.RawTopic;
import io.distsync.internal.value.Content;
import io.distsync.internal.value.Mutability;
import java.lang.reflect.Constructor;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives each replay its own copy of a decider's initial state. Otherwise an {@code evolve} that works in place would carry the
 * events of one stream into all others. Thread-safe.
 */
final class InitialStates<S> {

    private static final String REMEDY = "use Decider.ofSupplier with a supplier of new states";

    private final Supplier<S> states;
    private final Runnable check;

    InitialStates(Supplier<S> states) {
        this.states = states;
        this.check = () -> {};
    }

    /** Shares a state that cannot be copied only if a change of it can be detected. */
    InitialStates(S initial, RawTopic topic) {
        Content content = Content.of(initial);
        Supplier<S> copies = Mutability.isImmutable(initial) ? () -> initial : copiesOf(initial, content, topic);
        String shared = "all streams share the initial state, because a "
                + initial.getClass().getName() + " cannot be copied";
        if (copies == null && !content.isKnown()) {
            throw new IllegalArgumentException("evolve may change a state in place, but " + shared + "; " + REMEDY);
        }
        states = copies == null ? () -> initial : copies;
        check = () -> {
            if (copies == null && !content.matches(initial)) {
                throw new IllegalStateException("the decider has changed a state in place, but " + shared
                        + "; return a new state from evolve, or " + REMEDY);
            }
        };
    }

    private static <S> @Nullable Supplier<S> copiesOf(S initial, Content content, RawTopic topic) {
        S constructed = construct(initial);
        return constructed != null && content.matches(constructed)
                ? () -> Objects.requireNonNull(construct(initial))
                : topic.copiesOf(initial);
    }

    /** Many aggregates hide their fields from the codec, but start as their no-argument constructor leaves them. */
    @SuppressWarnings("unchecked") // the class is that of an S
    private static <S> @Nullable S construct(S initial) {
        try {
            Constructor<?> constructor = initial.getClass().getDeclaredConstructor();
            return constructor.trySetAccessible() ? (S) constructor.newInstance() : null;
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    S next() {
        return Objects.requireNonNull(states.get(), "the supplier of the initial state returned null");
    }

    /** Throws if the decider has changed an initial state that cannot be copied. */
    void requireIntact() {
        check.run();
    }
}
