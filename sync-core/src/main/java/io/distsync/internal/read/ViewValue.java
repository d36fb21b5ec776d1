package io.distsync.internal.read;

import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.backend.Payload;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.value.DeferredValue;
import io.distsync.internal.value.Mutability;
import io.distsync.version.Version;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A value that many readers receive. They share one object, unless it is {@link Mutability#MUTABLE}. The factory methods
 * decode the value, and throw {@link io.distsync.error.UndecodableStateException} if that fails.
 */
final class ViewValue<T> {

    /** Has no value if each reader receives a copy. */
    private final Versioned<T> shared;

    private final @Nullable Supplier<Versioned<T>> copies;

    @SuppressWarnings("NullAway") // the value of an absent entry may be null
    private ViewValue(Versioned<T> first, Supplier<Versioned<T>> copies) {
        boolean isShared = first.value() == null || Mutability.of(first.value()) != Mutability.MUTABLE;
        this.shared = isShared ? first : new Versioned<>(null, first.version(), first.present());
        this.copies = isShared ? null : copies;
    }

    @SuppressWarnings("NullAway") // as above
    private ViewValue(Version version, Supplier<Versioned<T>> copies) {
        this.shared = new Versioned<>(null, version, true);
        this.copies = copies;
    }

    static <T> ViewValue<T> of(TopicFormat<T> format, Payload payload, Version version) {
        Supplier<Versioned<T>> copies = () -> new Versioned<>(payload.value(format), version, true);
        return new ViewValue<>(copies.get(), copies);
    }

    static <T> ViewValue<T> of(TopicFormat<T> format, Change change) {
        Payload payload = change.payload();
        return payload == null
                ? new ViewValue<>(format.versioned(change), () -> format.versioned(change))
                : of(format, payload, change.version());
    }

    static <T> ViewValue<T> absent(TopicFormat<T> format, Version version) {
        return new ViewValue<>(format.absent(version), () -> format.absent(version));
    }

    /** Returns the state of an entry that a snapshot with this head lacks. No change has a version without a link. */
    static <T> ViewValue<T> inferredRemoval(TopicFormat<T> format, Version head) {
        return absent(format, new Version(head.epoch(), head.revision(), 0));
    }

    /** Returns the value for the status of a topic, which decodes a mutable value only if someone asks for it. */
    @Nullable
    Object forStatus() {
        return copies == null ? shared.value() : new DeferredValue(() -> read().value());
    }

    /** Returns a present value that no reader can change, not even through a collection that readers otherwise share. */
    ViewValue<T> isolated(TopicFormat<T> format) {
        if (copies != null || Mutability.isImmutable(shared.value())) {
            return this;
        }
        T own = format.decodedCopy(shared.value());
        Version version = version();
        return new ViewValue<>(version, () -> new Versioned<>(format.decodedCopy(own), version, true));
    }

    /** Returns the value for one reader. */
    Versioned<T> read() {
        return copies == null ? shared : copies.get();
    }

    Version version() {
        return shared.version();
    }

    boolean present() {
        return shared.present();
    }
}
