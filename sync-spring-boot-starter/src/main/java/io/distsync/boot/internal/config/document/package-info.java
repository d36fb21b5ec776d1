/** Presents stored documents as property sources, with their allowed keys, placeholders and log levels. */
@NullMarked
package io.distsync.boot.internal.config.document;

import org.jspecify.annotations.NullMarked;
