/** Measurements of live configuration. */
@NullMarked
package io.distsync.benchmarks.config;

import org.jspecify.annotations.NullMarked;
