/**
 * The parts of the engine that writing and reading share: a service's settings and threads, and the formats of its topics.
 * Internal: not for applications.
 */
@NullMarked
package io.distsync.internal.context;

import org.jspecify.annotations.NullMarked;
