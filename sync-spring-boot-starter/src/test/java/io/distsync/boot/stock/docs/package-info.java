/** The map of the README. */
@NullMarked
package io.distsync.boot.stock.docs;

import org.jspecify.annotations.NullMarked;
