/** Reads the documents of the {@code sync:} import at startup, and applies their changes. */
@NullMarked
package io.distsync.boot.internal.config.importing;

import org.jspecify.annotations.NullMarked;
