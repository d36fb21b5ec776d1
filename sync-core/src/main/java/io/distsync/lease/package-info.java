/** The fencing tokens, outcomes and metrics of the recipes that hold a lease. */
@NullMarked
package io.distsync.lease;

import org.jspecify.annotations.NullMarked;
