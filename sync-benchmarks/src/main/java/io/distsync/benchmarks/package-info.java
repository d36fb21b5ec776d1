/** The command line of the benchmarks. The subpackages hold the runner and the comparisons of each subject. */
@NullMarked
package io.distsync.benchmarks;

import org.jspecify.annotations.NullMarked;
