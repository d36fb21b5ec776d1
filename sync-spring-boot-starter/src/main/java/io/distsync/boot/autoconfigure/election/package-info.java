/** Auto-configuration for methods that run only on the leader. */
@NullMarked
package io.distsync.boot.autoconfigure.election;

import org.jspecify.annotations.NullMarked;
