/** Leased entries and their renewal, shared by locks, semaphores, elections, registrations and leased counters. */
@NullMarked
package io.distsync.lease;

import org.jspecify.annotations.NullMarked;
