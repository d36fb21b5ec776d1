/** A setting that changes on all nodes while they run. */
@NullMarked
package io.distsync.sample.config;

import org.jspecify.annotations.NullMarked;
