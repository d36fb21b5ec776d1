/** Spring Cloud discovery, registration and load balancing backed by the registry. */
@NullMarked
package io.distsync.boot.internal.cloud;

import org.jspecify.annotations.NullMarked;
