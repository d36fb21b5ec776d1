/** Sets up the contenders of a comparison, runs them in turns, verifies them and formats their figures. */
@NullMarked
package io.distsync.benchmarks.runner;

import org.jspecify.annotations.NullMarked;
