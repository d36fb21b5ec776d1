/** Resolves topics, and opens the handles and maps of injection points. */
@NullMarked
package io.distsync.boot.internal.injection;

import org.jspecify.annotations.NullMarked;
