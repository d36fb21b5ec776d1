/** Support for methods that run only on the leader. */
@NullMarked
package io.distsync.boot.internal.election;

import org.jspecify.annotations.NullMarked;
