/** A sample application that demonstrates shared state, the registry, elections and locks. */
@NullMarked
package io.distsync.sample;

import org.jspecify.annotations.NullMarked;
