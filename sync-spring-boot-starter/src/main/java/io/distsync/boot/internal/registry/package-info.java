/** Automatic registration of the application in the service registry. */
@NullMarked
package io.distsync.boot.internal.registry;

import org.jspecify.annotations.NullMarked;
