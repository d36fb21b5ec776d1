/**
 * The dialect of PostgreSQL, and the only part that contains SQL. It calls the functions of the scripts that
 * {@code PostgresScript} lists, which evaluate a commit in one round trip. {@code PostgresSchema} creates and checks the tables.
 */
@NullMarked
package io.distsync.backend.jdbc.internal.postgres;

import org.jspecify.annotations.NullMarked;
