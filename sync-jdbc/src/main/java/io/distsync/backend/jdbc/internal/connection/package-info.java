/**
 * The connections to the database. {@code Database} opens them, {@code ConnectionPool} lends them, and {@code Workers} runs
 * calls on them.
 */
@NullMarked
package io.distsync.backend.jdbc.internal.connection;

import org.jspecify.annotations.NullMarked;
