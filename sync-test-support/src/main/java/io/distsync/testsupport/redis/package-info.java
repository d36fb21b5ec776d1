/** Real Redis servers that tests start and stop. */
@NullMarked
package io.distsync.testsupport.redis;

import org.jspecify.annotations.NullMarked;
