/** Formats and reports that the library's backends share. This package is not part of the public API. */
@NullMarked
package io.distsync.internal.backend;

import org.jspecify.annotations.NullMarked;
