/** The soak test, which runs all features under faults to detect leaks and violated guarantees. */
@NullMarked
package io.distsync.soak;

import org.jspecify.annotations.NullMarked;
