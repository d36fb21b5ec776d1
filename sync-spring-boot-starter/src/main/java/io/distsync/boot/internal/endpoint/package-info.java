/** The Actuator endpoint {@code sync}, and the handling of requests that several endpoints share. */
@NullMarked
package io.distsync.boot.internal.endpoint;

import org.jspecify.annotations.NullMarked;
