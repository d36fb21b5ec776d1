package io.distsync.benchmarks.event;

import io.distsync.event.EventTypes;

/** The event of all measurements. Its JSON has about 70 bytes. */
public record ItemAdded(String article, String customer, int quantity, long cents) {

    /** The event that every contender appends. */
    public static final ItemAdded SAMPLE = new ItemAdded("A-102030", "C-405060", 1, 1_999);

    static final EventTypes<ItemAdded> TYPES = EventTypes.of(ItemAdded.class).with("item-added", ItemAdded.class);
}
