package io.distsync.internal.read;

import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.backend.Payload;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.value.DeferredValue;
import io.distsync.internal.value.Mutability;
import io.distsync.internal.value.Weight;
import io.distsync.version.Version;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One decoded version of an entry, or its absence. Readers share one object, unless it is {@link Mutability#MUTABLE}. The factory methods
 * throw {@link io.distsync.error.UndecodableStateException} if the value cannot be decoded.
 */
@SuppressWarnings("NullAway") // the value of a Versioned may be null
final class Cell<T> implements Tree.Keyed {

    /* Threads. Races on `key` and `valueBytes` are harmless, because all threads write equal values. */

    /** The cell, its version, the header of its key and its place in a tree. */
    private static final int OVERHEAD_BYTES = 160;

    /** A value of this size takes no more than a second cell without it. */
    private static final int SMALL_VALUE_BYTES = 64;

    private static final int UNWEIGHED = -1;

    /** Has no value if each reader receives a copy. */
    private final Versioned<T> shared;

    private final int encodedBytes;
    private String key;
    private int valueBytes = UNWEIGHED;
    private volatile @Nullable Supplier<T> copies;

    private Cell(String key, Versioned<T> shared, int encodedBytes) {
        this.key = key;
        this.shared = shared;
        this.encodedBytes = encodedBytes;
    }

    static <T> Cell<T> of(TopicFormat<T> format, String key, Version version, Payload payload) {
        T value = payload.value(format);
        boolean isShared = isShared(value);
        Cell<T> cell = new Cell<>(
                key, new Versioned<>(isShared ? value : null, version, true), Math.max(0, payload.knownSize()));
        if (!isShared) {
            cell.copies = () -> payload.value(format);
            cell.valueBytes = bytesOfCopied(payload, value);
        }
        return cell;
    }

    static <T> Cell<T> of(TopicFormat<T> format, Change change) {
        Payload payload = change.payload();
        if (payload != null) {
            return of(format, change.key(), change.version(), payload);
        }
        return change.isTombstone()
                ? absent(format, change.key(), change.version())
                : withoutValue(change.key(), change.version());
    }

    static <T> Cell<T> absent(TopicFormat<T> format, String key, Version version) {
        Versioned<T> initial = format.absent(version);
        if (isShared(initial.value())) {
            return new Cell<>(key, initial, 0);
        }
        Cell<T> cell = new Cell<>(key, new Versioned<>(null, version, false), 0);
        cell.copies = format::initialValue;
        return cell;
    }

    static <T> Cell<T> withoutValue(String key, Version version) {
        return new Cell<>(key, new Versioned<>(null, version, true), 0);
    }

    private static boolean isShared(@Nullable Object value) {
        return value == null || Mutability.of(value) != Mutability.MUTABLE;
    }

    private static int bytesOfCopied(Payload payload, Object value) {
        try {
            return SMALL_VALUE_BYTES + payload.bytes().length;
        } catch (RuntimeException notEncodable) {
            return Weight.of(value);
        }
    }

    @Override
    public String key() {
        return key;
    }

    /** Drops this cell's copy of the key, because the tree keeps the earlier one. */
    void shareKeyOf(Cell<T> replaced) {
        key = replaced.key;
    }

    Version version() {
        return shared.version();
    }

    boolean present() {
        return shared.present();
    }

    /** Returns the value for one reader. */
    Versioned<T> read() {
        return copies == null || shared.value() != null ? shared : new Versioned<>(copies.get(), version(), present());
    }

    /** Returns the value for the status of a topic, which decodes a mutable value only on request. */
    @Nullable
    Object forStatus() {
        return copies == null || shared.value() != null ? shared.value() : new DeferredValue(copies::get);
    }

    /** Saves the value for {@link #original}, before a listener can change one of its shared collections. */
    void preserve(TopicFormat<T> format) {
        if (copies == null && present() && shared.value() != null && !Mutability.isImmutable(shared.value())) {
            synchronized (this) {
                copies = copies == null ? format.copiesOf(shared.value()) : copies;
            }
        }
    }

    T original() {
        return copies == null ? shared.value() : copies.get();
    }

    /** Returns a cell with the same key and version that holds no large value. */
    Cell<T> stripped() {
        return present() && valueBytes() > SMALL_VALUE_BYTES ? withoutValue(key, version()) : this;
    }

    /** Estimates the heap of this cell. */
    long weight() {
        return (long) OVERHEAD_BYTES + key.length() + valueBytes();
    }

    /** Returns the bytes that count against the limit of the views. Users can tell them from the store. */
    long charge() {
        return OVERHEAD_BYTES + key.length() + 2L * encodedBytes;
    }

    /** Returns the size of what each {@link #read} decodes. */
    long bytesOfCopy() {
        return shared.value() == null && present() ? valueBytes() : 0;
    }

    /** The encoded size covers large parts that the samples miss, and text with two bytes for a character. */
    private int valueBytes() {
        int bytes = valueBytes;
        if (bytes == UNWEIGHED) {
            bytes = Math.max(Weight.of(shared.value()), encodedBytes);
            valueBytes = bytes;
        }
        return bytes;
    }
}
