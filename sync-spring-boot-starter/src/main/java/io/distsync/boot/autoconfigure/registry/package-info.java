/** Automatic registration of the application in the service registry. */
@NullMarked
package io.distsync.boot.autoconfigure.registry;

import org.jspecify.annotations.NullMarked;
