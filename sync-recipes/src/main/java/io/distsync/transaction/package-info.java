/** Changes to states, maps and event stores that commit or roll back with a database transaction of the application. */
@NullMarked
package io.distsync.transaction;

import org.jspecify.annotations.NullMarked;
