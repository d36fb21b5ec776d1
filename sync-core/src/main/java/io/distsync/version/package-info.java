/** Versions, topic names and the limits that apply to every backend. */
@NullMarked
package io.distsync.version;

import org.jspecify.annotations.NullMarked;
