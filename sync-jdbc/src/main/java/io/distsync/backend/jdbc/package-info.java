/**
 * The backend that keeps its topics in a SQL database. {@link io.distsync.backend.jdbc.JdbcSyncBackend} is the entry point.
 */
@NullMarked
package io.distsync.backend.jdbc;

import org.jspecify.annotations.NullMarked;
