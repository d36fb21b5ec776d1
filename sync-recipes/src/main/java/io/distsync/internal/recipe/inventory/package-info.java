/** The parts from which recipes build their inventory. */
@NullMarked
package io.distsync.internal.recipe.inventory;

import org.jspecify.annotations.NullMarked;
