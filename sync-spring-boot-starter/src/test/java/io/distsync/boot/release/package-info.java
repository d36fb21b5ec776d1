/** Compares the behaviour of applications on published releases and on this build. */
@NullMarked
package io.distsync.boot.release;

import org.jspecify.annotations.NullMarked;
