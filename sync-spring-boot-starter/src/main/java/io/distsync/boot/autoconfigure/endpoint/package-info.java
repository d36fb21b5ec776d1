/** Auto-configuration for the endpoint {@code sync}. */
@NullMarked
package io.distsync.boot.autoconfigure.endpoint;

import org.jspecify.annotations.NullMarked;
