package io.distsync.internal.value;

/** Lets a recipe's map listener answer {@code ChangeListener.wantsPayloads()}. */
public interface PayloadDemand {

    boolean wantsPayloads();
}
