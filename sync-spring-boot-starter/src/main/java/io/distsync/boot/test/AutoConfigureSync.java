package io.distsync.boot.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/**
 * Configures an in-memory {@link io.distsync.SyncService} for a test class, regardless of {@code sync.mode}, and clears
 * the store before each test method.
 *
 * <p>The store behaves like a remote one: it holds only bytes, limits their size, and replies on another thread after a short
 * delay. Subscriptions receive a change after the reply to its write.
 *
 * <p>In a test slice such as {@code @WebMvcTest}, this annotation adds the service, injected handles and maps, locks,
 * semaphores, counters, elections, the registry, caches, live configuration and shards. It also starts projections, and
 * enables {@code @SyncListener}, {@code @SyncLocked}, {@code @SyncJob}, {@code @LeaderOnly} and {@code @EachShard}. In a
 * {@code @SpringBootTest}, it replaces Redis, Kafka and Raft. See {@link SyncTestStore} for the data that is cleared.
 *
 * <p>No job starts by itself. {@link SyncTestJobs} runs jobs and moves their clock.
 *
 * <p>With {@code sync-jdbc} on the class path, it also adds {@code SyncTransactions}. Joined commits then commit or roll back
 * with the Spring transaction, on any database.
 *
 * <pre>{@code
 * @WebMvcTest(VisitsController.class)
 * @AutoConfigureSync
 * class VisitsControllerTest { … }
 * }</pre>
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ImportAutoConfiguration
public @interface AutoConfigureSync {}
