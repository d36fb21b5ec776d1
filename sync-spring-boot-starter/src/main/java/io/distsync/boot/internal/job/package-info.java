/** Finds, schedules and reports the methods that run as jobs. */
@NullMarked
package io.distsync.boot.internal.job;

import org.jspecify.annotations.NullMarked;
