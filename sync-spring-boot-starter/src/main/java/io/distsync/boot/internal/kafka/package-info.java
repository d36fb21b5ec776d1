/** Kafka mode. */
@NullMarked
package io.distsync.boot.internal.kafka;

import org.jspecify.annotations.NullMarked;
