/** The backend that keeps its topics in a SQL database. {@code JdbcSyncBackend} is the entry point. */
@NullMarked
package io.distsync.backend.jdbc;

import org.jspecify.annotations.NullMarked;
