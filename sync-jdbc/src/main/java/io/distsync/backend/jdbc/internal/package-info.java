/** The settings and the log events, which all parts of the JDBC backend share. */
@NullMarked
package io.distsync.backend.jdbc.internal;

import org.jspecify.annotations.NullMarked;
