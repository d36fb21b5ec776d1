/** Real PostgreSQL servers and PgBouncer for tests, as child processes on loopback. */
@NullMarked
package io.distsync.testsupport.postgres;

import org.jspecify.annotations.NullMarked;
