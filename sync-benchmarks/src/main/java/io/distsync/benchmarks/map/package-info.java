/** The measurements of listening to large maps: loads, entry handles and bursts of expiries. */
@NullMarked
package io.distsync.benchmarks.map;

import org.jspecify.annotations.NullMarked;
