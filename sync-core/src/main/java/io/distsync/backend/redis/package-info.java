/** The backend that stores topics in Redis. */
@NullMarked
package io.distsync.backend.redis;

import org.jspecify.annotations.NullMarked;
