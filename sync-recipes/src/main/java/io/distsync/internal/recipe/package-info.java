/** The runtime of the recipes: clock, scheduler, callback threads and the rule for closing. Not for applications. */
@NullMarked
package io.distsync.internal.recipe;

import org.jspecify.annotations.NullMarked;
