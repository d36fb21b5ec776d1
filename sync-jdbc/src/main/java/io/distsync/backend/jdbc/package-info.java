/**
 * The backend that keeps its topics in a SQL database. {@link io.distsync.backend.jdbc.JdbcSyncBackend} is the entry point.
 *
 * <p>Only the classes whose names begin with {@code Postgres} contain SQL. They call the functions of the scripts that
 * {@code PostgresScript} lists, which evaluate a commit in one round trip. The other classes manage connections, threads and
 * the feed, and reach the database through the interface {@code Dialect}.
 */
@NullMarked
package io.distsync.backend.jdbc;

import org.jspecify.annotations.NullMarked;
