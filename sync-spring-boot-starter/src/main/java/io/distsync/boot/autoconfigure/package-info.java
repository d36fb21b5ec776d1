/** Spring Boot auto-configuration for the synchronisation service. */
@NullMarked
package io.distsync.boot.autoconfigure;

import org.jspecify.annotations.NullMarked;
