/**
 * Formats that several of the library's backends store or send, and a simulated connection for tests. This package is not
 * part of the public API.
 */
@NullMarked
package io.distsync.internal.backend;

import org.jspecify.annotations.NullMarked;
