/** The JSON format behind {@code JacksonCodec}, with its checks that a value is read back as it was written. */
@NullMarked
package io.distsync.internal.codec;

import org.jspecify.annotations.NullMarked;
