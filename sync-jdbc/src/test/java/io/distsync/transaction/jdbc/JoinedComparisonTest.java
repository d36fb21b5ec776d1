package io.distsync.transaction.jdbc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.CommitBuilder;
import io.distsync.LeaseOptions;
import io.distsync.SyncService;
import io.distsync.SyncTracing;
import io.distsync.Topic;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.event.Aggregates;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.NewEvent;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.TimeSource;
import io.distsync.transaction.SyncTransaction;
import io.distsync.transaction.jdbc.Bank.Balance;
import io.distsync.transaction.jdbc.Bank.Booked;
import io.distsync.version.Version;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Applies the same random calls to two prefixes, to one of them inside transactions, and compares the results and the stored bytes. */
@ServerTest
class JoinedComparisonTest {

    record Item(int count) {}

    /** An item of a newer application, with a property that {@link Item} does not know. */
    record NewerItem(int count, String color) {}

    private static final Topic<Item> ITEMS = Topic.of("items", Item.class)
            .withInitial(() -> new Item(10))
            .withRetention(TopicOptions.Retention.changes(5_000));

    private record Call(Function<Node, Object> ordinary, BiFunction<Node, SyncTransaction, Object> joined) {}

    @Test
    @DisplayName("T5: joined calls return and store the same as ordinary calls")
    void joinedCallsMatchOrdinaryCalls() throws SQLException {
        long seed = Long.getLong("sync.test.seed", 1);
        Random random = new Random(seed);
        PostgresServer server = PostgresServer.shared();
        String database = server.createDatabase();
        try (Node ordinary = new Node(server, database, "ordinary");
                Node joined = new Node(server, database, "joined");
                Connection connection = server.dataSource(database).getConnection()) {
            connection.setAutoCommit(false);
            JdbcTransactions transactions = JdbcTransactions.of(joined.sync, joined.backend);
            for (int round = 0; round < Integer.getInteger("sync.test.size", 40); round++) {
                List<Call> calls = random.ints(1 + random.nextInt(8), 0, 11)
                        .mapToObj(kind -> call(kind, random))
                        .toList();

                List<String> actual = transactions.execute(
                        connection,
                        tx -> calls.stream()
                                .map(call ->
                                        outcome(joined, node -> call.joined().apply(node, tx)))
                                .toList());

                assertThat(actual)
                        .as("round %d of seed %d", round, seed)
                        .isEqualTo(calls.stream()
                                .map(call -> outcome(ordinary, call.ordinary()))
                                .toList());
                Function<Node, Object> maintenance = maintenance(random);
                assertThat(outcome(joined, maintenance)).isEqualTo(outcome(ordinary, maintenance));
            }
            assertThat(joined.stored()).containsExactlyElementsOf(ordinary.stored());
            assertThat(joined.stored().toString()).contains("color", "traceparent");
        }
    }

    private static Call call(int kind, Random random) {
        String key = List.of("", "a", "b").get(random.nextInt(3));
        int amount = random.nextInt(7) - 2;
        String id = "id-" + random.nextInt(12);
        String log = "log-" + random.nextInt(3);
        String account = "account-" + random.nextInt(2);
        Expected expected = List.of(
                        Expected.any(), Expected.exists(), Expected.absent(), Expected.version(random.nextInt(6)))
                .get(random.nextInt(4));
        UnaryOperator<Item> add = item -> new Item(item.count() + amount * (amount / (amount + 2)));
        LeaseOptions lease = random.nextBoolean() ? LeaseOptions.keep() : LeaseOptions.ttl(Duration.ofHours(1));
        List<NewEvent<Booked>> events =
                List.of(NewEvent.of(id, new Booked(amount)), NewEvent.of(id + "+", new Booked(1)));
        Consumer<CommitBuilder<Item>> move =
                commit -> commit.expectExists(key).delete(key).put("b", new Item(amount));
        return switch (kind) {
            case 0, 1 ->
                new Call(
                        n -> n.sync.map(ITEMS).update(key, add, lease),
                        (n, tx) -> tx.map(ITEMS).update(key, add, lease));
            case 2 -> new Call(n -> n.sync.send(ITEMS, new Item(amount)), (n, tx) -> tx.send(ITEMS, new Item(amount)));
            case 3 ->
                new Call(
                        n -> n.sync.map(ITEMS).remove(key),
                        (n, tx) -> tx.map(ITEMS).remove(key));
            case 4 ->
                new Call(
                        n -> n.sync.map(ITEMS).commit(move),
                        (n, tx) -> tx.map(ITEMS).commit(move));
            case 5 ->
                new Call(
                        n -> n.sync.map(ITEMS).compareAndSet(key, Version.ABSENT, new Item(amount)),
                        (n, tx) -> tx.map(ITEMS).compareAndSet(key, Version.ABSENT, new Item(amount)));
            case 6, 7 ->
                new Call(
                        n -> n.logs.appendOnce(log, expected, events),
                        (n, tx) -> tx.appendOnce(n.logs, log, expected, events));
            case 8 ->
                new Call(
                        n -> n.bank.append(account, expected, List.of(new Booked(3))),
                        (n, tx) -> tx.append(n.bank, account, expected, List.of(new Booked(3))));
            case 9 ->
                new Call(n -> n.accounts.handle(account, amount), (n, tx) -> tx.handle(n.accounts, account, amount));
            default ->
                new Call(
                        n -> n.accounts.handle(account, id, amount),
                        (n, tx) -> tx.handle(n.accounts, account, id, amount));
        };
    }

    /** Returns an ordinary call that both nodes make between two transactions. */
    private static Function<Node, Object> maintenance(Random random) {
        int stream = random.nextInt(2);
        return switch (random.nextInt(8)) {
            case 0 -> node -> node.logs.deleteStream("log-" + stream, Expected.any());
            case 1 -> node -> node.bank.deleteStream("account-" + stream, Expected.any());
            case 2 -> node -> node.logs.trim(node.logs.position());
            default ->
                node -> node.newer
                        .map(Topic.of("items", NewerItem.class)
                                .withRetention(ITEMS.options().retention()))
                        .put(stream == 0 ? "" : "a", new NewerItem(1, "red"));
        };
    }

    /** Describes a result or an exception, without the epochs and links in which two topics always differ. */
    private static String outcome(Node node, Function<Node, Object> call) {
        try {
            return withoutLinks(call.apply(node));
        } catch (RuntimeException e) {
            return withoutLinks(e);
        }
    }

    private static String withoutLinks(Object value) {
        return value.toString().replaceAll("\\d+-(\\d+)@\\p{XDigit}+", "#$1");
    }

    private static final class Node implements AutoCloseable, TimeSource, SyncTracing, SyncTracing.Span {

        final JdbcSyncBackend backend;
        final SyncService sync;
        final SyncService newer;
        final EventStore<Booked> logs;
        final EventStore<Booked> bank;
        final Aggregates<Balance, Integer, Booked> accounts;

        Node(PostgresServer server, String database, String prefix) {
            backend = JdbcSyncBackend.builder(server.dataSource(database))
                    .prefix(prefix)
                    .build();
            sync = SyncService.builder(backend)
                    .time(this)
                    .tracing(this)
                    .timeout(Duration.ofMinutes(1))
                    .build();
            newer = SyncService.builder(backend).timeout(Duration.ofMinutes(1)).build();
            logs = Bank.open(sync, "logs");
            bank = Bank.open(sync, "bank");
            accounts = bank.aggregates(Bank.ACCOUNT);
        }

        /** Describes the log of the items, and the entries of all topics. */
        List<String> stored() {
            List<String> lines = new ArrayList<>();
            History history = backend.history("items", Version.ABSENT, 5_000)
                    .toCompletableFuture()
                    .join();
            ((History.Changes) history)
                    .changes()
                    .forEach(change -> lines.add(change.key()
                            + change.cause()
                            + change.headers()
                            + (change.payload() == null
                                    ? ""
                                    : new String(change.payload().bytes(), ISO_8859_1))));
            for (String topic : List.of("items", "events:logs", "events:bank")) {
                backend.read(topic, Selection.first("", 1_000))
                        .toCompletableFuture()
                        .join()
                        .entries()
                        .forEach(entry -> {
                            lines.add(topic + " " + entry.key() + " #"
                                    + entry.version().revision() + " expires=" + (entry.leaseId() != null) + " "
                                    + contents(topic, entry));
                        });
            }
            return lines;
        }

        /** Omits the entries of an event store that contain a position. Generated event ids leave only their length. */
        private static String contents(String topic, Entry entry) {
            byte[] bytes = entry.payload().bytes();
            boolean isChunk = entry.key().startsWith("e") && bytes[0] == 0;
            if (isChunk && topic.equals("events:bank")) {
                return bytes.length + " bytes";
            }
            return isChunk || topic.equals("items") || entry.leaseId() != null ? new String(bytes, ISO_8859_1) : "";
        }

        @Override
        public long nanos() {
            return TimeSource.system().nanos();
        }

        @Override
        public long epochMillis() {
            return 1_000;
        }

        @Override
        public boolean isEnabled() {
            return true;
        }

        @Override
        public Span call(String topic, String operation) {
            return this;
        }

        @Override
        public Map<String, String> headers() {
            return Map.of("traceparent", "00-1-2-01");
        }

        @Override
        public void end(String outcome, @Nullable Throwable failure) {}

        @Override
        public void close() {
            logs.close();
            bank.close();
            sync.close();
            newer.close();
            backend.close();
        }
    }
}
