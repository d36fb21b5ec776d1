/** The kind {@code topics} of the inventory, which shows and edits stored values. This package is not API. */
@NullMarked
package io.distsync.admin.internal;

import org.jspecify.annotations.NullMarked;
