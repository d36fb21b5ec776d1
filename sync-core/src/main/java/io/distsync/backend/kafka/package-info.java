/** The backend that stores topics in Redis and broadcasts their changes through Kafka. */
@NullMarked
package io.distsync.backend.kafka;

import org.jspecify.annotations.NullMarked;
