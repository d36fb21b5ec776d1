/** The circuit breaker around the backend. */
@NullMarked
package io.distsync.boot.internal.breaker;

import org.jspecify.annotations.NullMarked;
