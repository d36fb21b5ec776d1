/** The operations that the backend needs from a database, and their results. {@code Dialect} is the entry point. */
@NullMarked
package io.distsync.backend.jdbc.internal.dialect;

import org.jspecify.annotations.NullMarked;
