package io.distsync.internal.backend.feed;

import io.distsync.version.Version;

/** Learns when the subscriptions of a topic stand at one position. The calls never overlap with those of their listeners. */
public interface FeedObserver {

    /** Signals that each subscription that has joined the feed has received its changes up to the position. */
    void onPosition(Version position);
}
