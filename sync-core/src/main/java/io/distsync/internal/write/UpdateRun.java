package io.distsync.internal.write;

import io.distsync.backend.Payload;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.value.Content;
import io.distsync.internal.value.Mutability;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One run of an update function. The function receives an immutable value or a private copy, so a run whose result is
 * discarded leaves no trace.
 *
 * @param result the object that the function has returned
 * @param changed the payload of the result, or {@code null} if the function has left the content unchanged
 */
record UpdateRun<T>(T result, @Nullable Payload changed) {

    /** Applies the function to the stored value, or to the initial value if the payload is {@code null}. */
    static <T> UpdateRun<T> of(TopicFormat<T> format, String key, @Nullable Payload stored, UnaryOperator<T> function) {
        return Objects.requireNonNull(orRemoval(format, key, stored, function));
    }

    /** Works like {@link #of}, but the function may return {@code null}. Repeats it on a copy if it modifies an immutable value. */
    static <T> @Nullable UpdateRun<T> orRemoval(
            TopicFormat<T> format, String key, @Nullable Payload stored, Function<T, ? extends @Nullable T> function) {
        T before = format.startingValue(key, stored);
        if (!Mutability.isImmutable(before)) {
            return onMutable(format, before, stored, function);
        }
        T after;
        try {
            after = function.apply(before);
        } catch (UnsupportedOperationException e) {
            // This node may still hold the List.of() that it wrote, while every other node decodes a modifiable list.
            T decoded = format.decodedCopy(before);
            if (Mutability.isImmutable(decoded)) {
                throw e;
            }
            return onMutable(format, decoded, stored, function);
        }

        return after == null ? null : ending(format, stored, after, Content.isSame(before, after));
    }

    private static <T> @Nullable UpdateRun<T> onMutable(
            TopicFormat<T> format, T before, @Nullable Payload stored, Function<T, ? extends @Nullable T> function) {
        Content original = Content.of(before);
        T after = function.apply(before);
        return after == null ? null : ending(format, stored, after, original.matches(after));
    }

    /** Returns a test for the content that the value has now. */
    static <T> Predicate<T> unchangedFrom(T before) {
        return Mutability.isImmutable(before) ? after -> Content.isSame(before, after) : Content.of(before)::matches;
    }

    static <T> UpdateRun<T> ending(TopicFormat<T> format, @Nullable Payload stored, T after, boolean isUnchanged) {
        return new UpdateRun<>(after, isUnchanged ? null : payloadIfChanged(format, after, stored));
    }

    /** Different objects have the same bytes if they differ only in what the codec omits or converts. */
    private static <T> @Nullable Payload payloadIfChanged(TopicFormat<T> format, T value, @Nullable Payload stored) {
        Payload payload = format.payload(value, stored);
        return stored != null && format.comparesBytesOf(payload) && Arrays.equals(payload.bytes(), stored.bytes())
                ? null
                : payload;
    }

    /** Returns the payload for a write that is necessary even if the content is unchanged. */
    Payload payload(TopicFormat<T> format, @Nullable Payload stored) {
        if (changed != null) {
            return changed;
        }
        return stored != null ? stored : format.payload(result, null);
    }
}
