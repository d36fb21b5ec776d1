package io.distsync.boot.autoconfigure.cache;

import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.internal.cache.CacheManagerConfiguration;
import io.distsync.boot.internal.cache.CacheMetersConfiguration;
import io.distsync.boot.internal.cache.NearCacheConfiguration;
import io.distsync.cache.SyncCaches;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.cache.CacheManager;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;

/** Auto-configuration for {@link SyncCaches} and for a {@link CacheManager} that uses them. */
@AutoConfiguration(
        after = SyncAutoConfiguration.class,
        beforeName = "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@Import({NearCacheConfiguration.class, CacheManagerConfiguration.class, CacheMetersConfiguration.class})
public final class SyncCacheAutoConfiguration {}
