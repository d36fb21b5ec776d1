/** The entries through which running nodes appear in the inventory. */
@NullMarked
package io.distsync.internal.recipe.node;

import org.jspecify.annotations.NullMarked;
