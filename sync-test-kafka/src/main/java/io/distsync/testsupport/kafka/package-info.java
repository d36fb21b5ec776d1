/** Real Kafka brokers that tests start in their own JVM or in a separate process. */
@NullMarked
package io.distsync.testsupport.kafka;

import org.jspecify.annotations.NullMarked;
