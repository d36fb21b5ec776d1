package io.distsync.internal.write;

import org.jspecify.annotations.Nullable;

/**
 * The writes of one key, or of one thread, in their order. Those that have a plan come first. An idle slot of a key is the cache of its
 * entry. Only steps use a slot.
 *
 * @param <W> the type of the writes
 */
final class WriteSlot<W> {

    /** The position of a write in one of its slots. */
    static final class Link<W> {

        final W write;
        final WriteSlot<W> slot;

        /** The index of the slot among those of the write. */
        final int index;

        @Nullable
        Link<W> previous;

        @Nullable
        Link<W> next;

        private Link(W write, WriteSlot<W> slot, int index) {
            this.write = write;
            this.slot = slot;
            this.index = index;
        }
    }

    /** The key, or the object whose writes keep their order. */
    final Object key;

    @Nullable
    Link<W> first;

    private @Nullable Link<W> last;

    /** The entry before the first write, or {@code null} if it is unknown. */
    @Nullable
    Guess stored;

    @Nullable
    Turn turn;

    /** The number of writes that have a plan. */
    int planned;

    boolean isBeingRead;
    boolean hasChanged;

    /** Whether a write has read the entry, which is then worth caching. */
    boolean isInput;

    /** The {@link EntryCache#missed} changes when the slot became idle. */
    long missedBefore;

    // The neighbours of an idle slot, in the order of their last use.
    boolean isIdle;

    @Nullable
    WriteSlot<W> older;

    @Nullable
    WriteSlot<W> newer;

    WriteSlot(Object key) {
        this.key = key;
    }

    Link<W> append(W write, int index) {
        Link<W> link = new Link<>(write, this, index);
        link.previous = last;
        if (last == null) {
            first = link;
        } else {
            last.next = link;
        }
        last = link;
        return link;
    }

    void remove(Link<W> link) {
        if (link.previous == null) {
            first = link.next;
        } else {
            link.previous.next = link.next;
        }
        if (link.next == null) {
            last = link.previous;
        } else {
            link.next.previous = link.previous;
        }
    }

    long storedBytes() {
        return stored == null ? 0 : stored.bytes();
    }
}
