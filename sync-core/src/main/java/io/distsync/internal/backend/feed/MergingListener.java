package io.distsync.internal.backend.feed;

import io.distsync.backend.ChangeListener;

/**
 * A listener that also accepts changes and a reset between the pages of a snapshot. Its subscription then holds no change back for
 * longer than one page, so a load ends however many changes happen meanwhile. The changes still start at the head of the first page.
 */
public interface MergingListener extends ChangeListener {}
