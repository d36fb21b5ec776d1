/**
 * The Lua scripts, the names of their keys, and the formats of their arguments and replies. Start at {@code Scripts}.
 */
@NullMarked
package io.distsync.backend.redis.internal.script;

import org.jspecify.annotations.NullMarked;
