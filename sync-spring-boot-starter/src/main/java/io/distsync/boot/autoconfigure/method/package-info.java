/** Shared support for parsing method annotations and intercepting the annotated methods. */
@NullMarked
package io.distsync.boot.autoconfigure.method;

import org.jspecify.annotations.NullMarked;
