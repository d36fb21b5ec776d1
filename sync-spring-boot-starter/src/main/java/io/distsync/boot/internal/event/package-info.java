/** Starts event handlers and projections, and connects read models with Spring's transactions. */
@NullMarked
package io.distsync.boot.internal.event;

import org.jspecify.annotations.NullMarked;
