/** Joined commits on a plain JDBC connection, without Spring. */
@NullMarked
package io.distsync.transaction.jdbc;

import org.jspecify.annotations.NullMarked;
