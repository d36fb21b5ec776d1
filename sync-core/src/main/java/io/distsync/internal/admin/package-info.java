/** The parts from which recipes build their inventory. */
@NullMarked
package io.distsync.internal.admin;

import org.jspecify.annotations.NullMarked;
