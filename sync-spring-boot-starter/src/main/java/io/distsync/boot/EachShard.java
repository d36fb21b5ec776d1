package io.distsync.boot;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a {@code void} bean method once for each shard that is active on this node. The property {@code
 * sync.shards.groups.NAME.count} must define the group.
 *
 * <pre>{@code
 * @Scheduled(fixedDelay = 1_000)
 * @EachShard("tenants")
 * void sendInvoices() { invoices.sendDue(groups.current().index()); }
 * }</pre>
 *
 * <p>The shards run in turn on the calling thread, as in {@link io.distsync.shard.ShardGroup#forEachOwned}, and {@link
 * SyncShardGroups#current()} returns the running one. A call skips the shards that are between two owners, so the
 * method should process all due work instead of relying on a particular call.
 *
 * <p>Within ten minutes after startup, a {@code @Scheduled} call is made up once for each shard that arrives too late
 * for it, unless the schedule is a cron expression.
 *
 * <p>A {@link SyncListener} method receives the current contents for each shard that arrives, and then each change for each shard.
 *
 * <p>Each shard has its own transaction and its own {@link SyncLocked} acquisition. If the method joins its caller's
 * transaction instead, a hand-over waits for that transaction. The rules for proxies are those of {@link LeaderOnly}.
 */
@Documented
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface EachShard {

    /** The name of the group. May contain placeholders ({@code ${…}}). */
    String value();
}
