/** Shows a scheduled job that survives the death of its node. */
@NullMarked
package io.distsync.sample.job;

import org.jspecify.annotations.NullMarked;
