/** Local mode. */
@NullMarked
package io.distsync.boot.internal.local;

import org.jspecify.annotations.NullMarked;
