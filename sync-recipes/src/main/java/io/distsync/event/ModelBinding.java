package io.distsync.event;

import io.distsync.internal.message.Text;

/**
 * The stored knowledge of which read model the owner of a projection writes. The owner's progress says nothing about any
 * other read model.
 *
 * @param model the {@linkplain ReadModel#identity() identity} of a read model
 * @param written whether the owner writes that read model. An owner of release 7b9415ca does not name its own, so a node
 *     that finds its read model empty can only record that the owner writes another
 */
record ModelBinding(String model, boolean written) {

    boolean excludes(String identity) {
        return model.equals(identity) != written;
    }

    String problemFor(String identity) {
        return "this node uses " + Text.quote(identity) + ", but the projection has built "
                + (written ? Text.quote(model) : "another read model")
                + "; rename both the projection and the read model, or neither";
    }
}
