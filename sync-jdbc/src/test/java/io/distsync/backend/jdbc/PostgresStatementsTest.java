package io.distsync.backend.jdbc;

import java.util.List;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import io.distsync.SyncService;
import io.distsync.MapChange;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import io.distsync.SyncMap;
import java.util.ArrayDeque;
import io.distsync.lock.SyncLocks;
import io.distsync.backend.Scope;
import java.util.Set;
import javax.sql.DataSource;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.MapListener;
import org.junit.jupiter.api.Test;
import java.sql.SQLException;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.net.Traffic;
import io.distsync.semaphore.SyncSemaphore;
import io.distsync.Topic;
import io.distsync.backend.RequestId;
import io.distsync.backend.Mutation;
import io.distsync.backend.CommitResult;
import io.distsync.version.Version;
import io.distsync.MapEntry;
import java.util.function.Function;
import java.util.function.Supplier;
import java.nio.charset.StandardCharsets;
import io.distsync.backend.Commit;
import java.util.stream.Stream;
import static org.assertj.core.api.Assertions.assertThat;
import io.distsync.backend.Payload;
import static org.awaitility.Awaitility.await;
import static io.distsync.backend.jdbc.PostgresNodes.BOUND;
import static io.distsync.backend.jdbc.PostgresNodes.eventually;
import io.distsync.backend.jdbc.PostgresNodes.Node;
import java.sql.Connection;
import io.distsync.backend.Lease;

/** Counts the statements of locks and subscriptions. */
@ServerTest
class PostgresStatementsTest {

 private static final Topic<String> MAP = Topic.of("map", String.class);

 private final PostgresServer server = PostgresServer.shared();

 @AutoClose private final PostgresNodes nodes = new PostgresNodes(server);

 @Test void aContendedLockCostsAtMostTenStatementsPerGrant() throws Exception {
  assertThat(statementsPerGrant(service -> {
   SyncLocks locks = nodes.closing(SyncLocks.using(service));
   return () -> locks.tryLockAsync("lock", BOUND).thenApply(Optional::orElseThrow);
  })).isLessThanOrEqualTo(10);
 }

 @Test void aReleasedPermitDoesNotReachEveryWaiter() throws Exception {
  assertThat(statementsPerGrant(service -> {
   SyncSemaphore semaphore = nodes.closing(SyncSemaphores.using(service)).semaphore("semaphore", 1);
   return () -> semaphore.tryAcquireAsync(BOUND).thenApply(Optional::orElseThrow);
  })).isLessThanOrEqualTo(12);
 }

 @Test void followersOfAWholeTopicShareOneReadPerChange() {
  SyncMap<String> map = nodes.startQuiet().service().map(MAP);
  Node reader = nodes.startQuiet();
  map.put("key", "first");
  List<List<String>> followers = Stream.of(Scope.entries(), Scope.entries(), Scope.keys(Set.of("key"))).map(scope -> follow(reader, scope)).toList();
  nodes.proxy.reset();

  for (int i = 1; i <= 10; i++) {
   int changes = i;
   map.put("key", "value");
   eventually().until(() -> followers.stream().allMatch(keys -> keys.size() == changes));
  }

  assertThat(reads()).isEqualTo(10);
 }

 @Test void aFollowerOfAKeyReadsOnlyForThatKeyAlsoIfNoticesAreReordered() throws SQLException {
  commitSilently("first");
  Node reader = nodes.startQuiet();
  List<String> keys = follow(reader, Scope.keys(Set.of("key")));
  Notice a = commitSilently("a");
  Notice b = commitSilently("b");
  nodes.proxy.reset();

  send(b.toLine(), "map nonsense", a.toLine(), b.toLine());
  send(commitSilently("key").toLine());

  eventually().until(() -> keys.equals(List.of("key")));
  assertThat(reads()).isOne();
 }

 @Test void aLostNoticeDoesNotHideAChange() throws SQLException {
  commitSilently("first");
  List<String> keys = follow(nodes.startListening(Duration.ofMillis(500)), Scope.keys(Set.of("key")));

  commitSilently("key");
  send(commitSilently("other").toLine());

  eventually().until(() -> keys.equals(List.of("key")));
 }

 @Test void aFalseNoticeAndANoticeOfAnOlderReleaseDoNotHideAChange() throws SQLException {
  commitSilently("first");
  List<String> keys = follow(nodes.startQuiet(), Scope.keys(Set.of("key")));

  Notice real = commitSilently("key");
  send(new Notice("map", real.head(), real.previousLink(), Set.of(-1)).toLine(), real.toLine());
  eventually().until(() -> keys.size() == 1);

  send(Notice.ofHead("map", commitSilently("key").head()).toLine());
  eventually().until(() -> keys.size() == 2);
 }

 @Test void aNoticeBeginsWithTheFieldsOfOlderReleasesAndHasNoKey() throws SQLException {
  Notice notice = commitSilently("key");
  Version head = notice.head();

  assertThat(notice.toLine()).isEqualTo("map %d 1 %d %d 1006", head.epoch(), head.link(), notice.previousLink());
 }

 /** Queues ten nodes, and lets each holder release and queue again. Leaves out the periodic renewals. */
 private double statementsPerGrant(Function<SyncService, Supplier<CompletableFuture<AutoCloseable>>> recipe) throws Exception {
  var contenders = Stream.generate(() -> recipe.apply(nodes.startQuiet().service())).limit(10).toList();
  Deque<CompletableFuture<AutoCloseable>> queue = new ArrayDeque<>();
  int grants = 20;
  queue.add(contenders.get(0).get());
  queue.element().join();
  for (int i = 1; i < contenders.size() + grants; i++) {
   if (i == contenders.size()) { nodes.proxy.reset(); }
   if (i >= contenders.size()) {
    queue.remove().join().close();
    queue.element().join();
   }
   long before = nodes.proxy.traffic().calls("sync_read(");
   queue.add(contenders.get(i % contenders.size()).get());
   eventually().until(() -> nodes.proxy.traffic().calls("sync_read(") >= before + 2);
  }
  Traffic traffic = nodes.proxy.traffic();
  long renewals = Math.min(grants, traffic.calls("sync_renew("));
  System.out.println("PEAK " + traffic.calls() / (double) grants);
  return (reads() + traffic.calls("sync_commit(") + traffic.calls("pg_notify(") + renewals) / (double) grants;
 }

 private long reads() { return nodes.proxy.traffic().calls("sync_read(") + nodes.proxy.traffic().calls("sync_history("); }

 /** Returns the live list of the keys that change after the snapshot. */
 private static List<String> follow(Node node, Scope scope) {
  List<String> keys = new CopyOnWriteArrayList<>();
  CompletableFuture<Version> snapshot = new CompletableFuture<>();
  node.service().map(MAP).follow(scope, Version.ABSENT, new MapListener<>() {
   @Override public void onSnapshot(List<MapEntry<String>> entries, Version head) { snapshot.complete(head); }

   @Override public void onChanges(List<MapChange<String>> changes) { changes.forEach(change -> keys.add(change.key())); }
  });
  snapshot.join();
  return keys;
 }

 /** Commits in a transaction that announces nothing, and returns the missing notice. */
 private Notice commitSilently(String key) throws SQLException {
  DataSource source = server.dataSource(nodes.database);
  try (JdbcSyncBackend backend = JdbcSyncBackend.builder(source).withoutSweeps().build(); Connection connection = source.getConnection()) {
   connection.setAutoCommit(false);
   Mutation put = Mutation.put(key, Payload.ofBytes("\"value\"".getBytes(StandardCharsets.UTF_8)));
   var result = (CommitResult.Committed) backend.join(connection).commit(Commit.of("map", new RequestId(1, System.nanoTime()), Version.ABSENT, List.of(), List.of(put)));
   connection.commit();
   return Notice.ofCommit("map", LogRecord.changes(result.outcomes(), true));
  }
 }

 private void send(String... lines) {
  server.execute(nodes.database, "NOTIFY distsync_" + Integer.toHexString("public".hashCode()) + ", '" + String.join("\n", lines) + "'");
 }
}
