package io.distsync.boot.autoconfigure;

import io.distsync.SyncService;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.internal.injection.TopicCatalog;
import io.distsync.boot.internal.listener.ListenerConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.annotation.Import;

/**
 * Auto-configuration for {@link SyncListener} methods. Each context in a hierarchy scans its own beans. Backs off if
 * the application defines a {@link SyncListenerRegistry}.
 */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@ConditionalOnBean({SyncService.class, TopicCatalog.class})
@Import(ListenerConfiguration.class)
public final class SyncListenerAutoConfiguration {}
