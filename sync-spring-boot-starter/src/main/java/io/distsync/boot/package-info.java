/** Annotations, events and interfaces for listeners, locks, elections and registration in Spring applications. */
@NullMarked
package io.distsync.boot;

import org.jspecify.annotations.NullMarked;
