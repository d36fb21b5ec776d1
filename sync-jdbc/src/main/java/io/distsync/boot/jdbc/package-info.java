/** Provides {@code sync.mode=jdbc}, which keeps the state in the PostgreSQL database of a Spring Boot application. */
@NullMarked
package io.distsync.boot.jdbc;

import org.jspecify.annotations.NullMarked;
