/** A near cache in front of a slow database. */
@NullMarked
package io.distsync.sample.cache;

import org.jspecify.annotations.NullMarked;
