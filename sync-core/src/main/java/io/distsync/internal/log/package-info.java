/** The log events of the service and the recipes. */
@NullMarked
package io.distsync.internal.log;

import org.jspecify.annotations.NullMarked;
