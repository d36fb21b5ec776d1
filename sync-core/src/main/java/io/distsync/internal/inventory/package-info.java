/** The parts that the inventories of recipes share, if a recipe has one topic for each name. Not API. */
@NullMarked
package io.distsync.internal.inventory;

import org.jspecify.annotations.NullMarked;
