/** The example of the README. */
@NullMarked
package io.distsync.boot.readme.docs;

import org.jspecify.annotations.NullMarked;
