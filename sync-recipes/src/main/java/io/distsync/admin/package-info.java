/**
 * The inventory of a cluster and the actions of its operators. {@link io.distsync.admin.SyncAdmin} is the entry point. Each
 * recipe describes its own resources through a {@link io.distsync.admin.ResourceKind}.
 */
@NullMarked
package io.distsync.admin;

import org.jspecify.annotations.NullMarked;
