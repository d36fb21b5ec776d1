/** Auto-configuration for Spring Cloud discovery, registration and load balancing. */
@NullMarked
package io.distsync.boot.autoconfigure.cloud;

import org.jspecify.annotations.NullMarked;
