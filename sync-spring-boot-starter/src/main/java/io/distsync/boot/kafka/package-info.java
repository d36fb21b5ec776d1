/** Support for an application's own Kafka listeners in Kafka mode. */
@NullMarked
package io.distsync.boot.kafka;

import org.jspecify.annotations.NullMarked;
