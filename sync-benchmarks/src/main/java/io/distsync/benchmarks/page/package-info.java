/** The command that measures and writes the figures of the manual. */
@NullMarked
package io.distsync.benchmarks.page;

import org.jspecify.annotations.NullMarked;
