/** Leased entries and their renewal, shared by all recipes that keep an entry alive. Not for applications. */
@NullMarked
package io.distsync.internal.recipe.lease;

import org.jspecify.annotations.NullMarked;
