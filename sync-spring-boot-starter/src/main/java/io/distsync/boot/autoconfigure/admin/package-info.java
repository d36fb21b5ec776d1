/** Auto-configuration for the inventory of the cluster and the actions of its operators. */
@NullMarked
package io.distsync.boot.autoconfigure.admin;

import org.jspecify.annotations.NullMarked;
