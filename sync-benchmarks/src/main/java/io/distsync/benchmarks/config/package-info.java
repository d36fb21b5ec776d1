/** Compares live configuration with a plain topic and with Spring's {@code Environment}. */
@NullMarked
package io.distsync.benchmarks.config;

import org.jspecify.annotations.NullMarked;
