/** Connects the {@code sync:} import with the context and with Spring Cloud's refresh. */
@NullMarked
package io.distsync.boot.internal.config;

import org.jspecify.annotations.NullMarked;
