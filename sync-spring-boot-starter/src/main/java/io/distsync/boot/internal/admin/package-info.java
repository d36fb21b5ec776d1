/** The endpoint for the inventory of the cluster and the actions of its operators. */
@NullMarked
package io.distsync.boot.internal.admin;

import org.jspecify.annotations.NullMarked;
