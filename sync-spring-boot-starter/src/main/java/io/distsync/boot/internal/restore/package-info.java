/** The restore at startup, and the refusal of a store whose restore is incomplete. */
@NullMarked
package io.distsync.boot.internal.restore;

import org.jspecify.annotations.NullMarked;
