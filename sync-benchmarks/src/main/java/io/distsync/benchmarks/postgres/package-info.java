/** Compares PostgreSQL mode with hand-written SQL and ShedLock. */
@NullMarked
package io.distsync.benchmarks.postgres;

import org.jspecify.annotations.NullMarked;
