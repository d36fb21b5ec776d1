/** Codecs that convert values to bytes for remote stores. */
@NullMarked
package io.distsync.codec;

import org.jspecify.annotations.NullMarked;
