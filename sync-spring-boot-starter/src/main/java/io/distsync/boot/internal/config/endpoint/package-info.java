/** The {@code syncconfig} endpoint, and the section about configuration in the other endpoints. */
@NullMarked
package io.distsync.boot.internal.config.endpoint;

import org.jspecify.annotations.NullMarked;
