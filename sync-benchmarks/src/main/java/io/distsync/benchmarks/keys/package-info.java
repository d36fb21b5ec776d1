/** The contenders that update the entries of one map: distsync, other libraries and hand-written scripts. */
@NullMarked
package io.distsync.benchmarks.keys;

import org.jspecify.annotations.NullMarked;
