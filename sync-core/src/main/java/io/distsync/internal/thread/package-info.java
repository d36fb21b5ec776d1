/** The creation of threads. Not API. */
@NullMarked
package io.distsync.internal.thread;

import org.jspecify.annotations.NullMarked;
