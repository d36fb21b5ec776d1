/** The {@code sync:} import, {@link io.distsync.boot.LiveProperties} and the {@code syncconfig} endpoint. */
@NullMarked
package io.distsync.boot.autoconfigure.config;

import org.jspecify.annotations.NullMarked;
