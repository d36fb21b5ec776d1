/** Compares the near cache with Caffeine, Redisson, a hand-written script and Spring's {@code RedisCacheManager}. */
@NullMarked
package io.distsync.benchmarks.cache;

import org.jspecify.annotations.NullMarked;
