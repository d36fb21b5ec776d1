package io.distsync.backend.redis;

import static io.distsync.backend.redis.internal.script.ScriptArguments.ascii;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.distsync.backend.TopicFilter;
import io.distsync.backend.TopicListing;
import io.distsync.backend.redis.internal.connection.Failures;
import io.distsync.backend.redis.internal.connection.Primaries;
import io.distsync.backend.redis.internal.connection.Server;
import io.distsync.backend.redis.internal.connection.Stages;
import io.distsync.backend.redis.internal.connection.Topology;
import io.distsync.backend.redis.internal.script.AdminReplies;
import io.distsync.backend.redis.internal.script.Names;
import io.distsync.backend.redis.internal.script.ScanCursor;
import io.distsync.version.Limits;
import io.lettuce.core.KeyScanArgs;
import io.lettuce.core.KeyValue;
import io.lettuce.core.ScanArgs;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists topics by scanning the keys of each primary in small steps.
 *
 * <p>A scan finds every key that stays on its server. A listing therefore starts again if the {@link Primaries} have
 * changed since its first page, and it checks them once more after its last step.
 */
final class TopicScan {

    /* Threads. The steps of a page run one after another, each on the driver thread that completed the previous one. */

    /** A step blocks the server for less than a millisecond. */
    private static final int MAX_KEYS_PER_STEP = 500;

    private static final int MAX_STEPS_PER_PAGE = 64;

    private static final byte[] HEAD = ascii("head");
    private static final byte[] INFO = ascii("info");

    /** The fields {@code head} and {@code info} of a topic. The marker of a dropped topic has neither. */
    record State(String topic, String head, String info) {

        boolean exists() {
            return !head.isEmpty() && !info.isEmpty();
        }

        /** An unknown layout counts too, so that a backup fails instead of omitting the topic. */
        boolean hasChangeOrFence() {
            return exists() && !(head.contains("-0-") && info.startsWith("1 ") && info.endsWith(" 0"));
        }

        boolean continuesItsEpoch() {
            return exists() && !info.startsWith("1 none ");
        }
    }

    private final Topology topology;
    private final Names names;

    TopicScan(Topology topology, Names names) {
        this.topology = topology;
        this.names = names;
    }

    /** Returns a page of the topics that pass the filter and have a selected state. */
    CompletionStage<TopicListing> list(TopicFilter filter, ScanCursor from, int limit, Predicate<State> selected) {
        String literals = filter.prefix() + filter.contains();
        if (!literals.isEmpty() && !Limits.isTopic(literals)) { // no topic contains the wildcards of a pattern
            return completedFuture(new TopicListing(List.of(), null));
        }
        return Primaries.read(topology, names)
                .thenCompose(primaries -> new PageScan(primaries, filter, limit, selected)
                        .from(from.on(primaries.layout(), primaries.servers().size())))
                .exceptionallyCompose(
                        failure -> CompletableFuture.failedFuture(Failures.ofQuery("the listing of topics", failure)));
    }

    /** The steps for one page. They start small, so that a page hardly exceeds its limit, and grow if topics are rare. */
    private final class PageScan {

        private final Primaries primaries;
        private final byte[] pattern;
        private final int limit;
        private final Predicate<State> selected;
        private final Set<String> found = new LinkedHashSet<>();
        private int keysPerStep;
        private int steps;

        PageScan(Primaries primaries, TopicFilter filter, int limit, Predicate<State> selected) {
            this.primaries = primaries;
            this.limit = limit;
            this.selected = selected;
            pattern = names.state(filter.prefix() + (filter.contains().isEmpty() ? "" : "*" + filter.contains()) + "*");
            keysPerStep = Math.min(limit, MAX_KEYS_PER_STEP);
        }

        CompletionStage<TopicListing> from(ScanCursor cursor) {
            if (cursor.primary() == primaries.servers().size()) {
                return Primaries.read(topology, names)
                        .thenApply(now -> page(now.layout().equals(primaries.layout()) ? null : ScanCursor.START));
            }
            return found.size() >= limit || steps++ == MAX_STEPS_PER_PAGE
                    ? completedFuture(page(cursor))
                    : step(cursor).thenCompose(this::from);
        }

        /** Sends SCAN as a plain command. In a script, it would cover only one of the shards behind a proxy. */
        private CompletionStage<ScanCursor> step(ScanCursor cursor) {
            Server server = primaries.servers().get(cursor.primary());
            ScanArgs states = KeyScanArgs.Builder.type("hash").match(pattern).limit(keysPerStep);
            return server.onSession(session -> {
                String incarnation = session.info().incarnation();
                return session.commands()
                        .scan(io.lettuce.core.ScanCursor.of(cursor.argumentFor(incarnation)), states)
                        .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                                Failures.isPermissionDenied(failure)
                                        ? AdminReplies.denied("SCAN", Failures.reason(failure))
                                        : failure))
                        .thenCompose(step -> Stages.all(topics(step.getKeys()), topic -> readState(server, topic))
                                .thenAccept(this::add)
                                .thenApply(added -> cursor.advance(incarnation, step.getCursor())));
            });
        }

        private void add(List<State> states) {
            int before = found.size();
            states.stream().filter(selected).forEach(state -> found.add(state.topic()));
            if (4 * (found.size() - before) < limit - found.size()) {
                keysPerStep = Math.min(2 * keysPerStep, MAX_KEYS_PER_STEP);
            }
        }

        private TopicListing page(@Nullable ScanCursor next) {
            return new TopicListing(List.copyOf(found), next == null ? null : next.text());
        }
    }

    private List<String> topics(List<byte[]> stateKeys) {
        return stateKeys.stream()
                .map(names::topicOfState)
                .filter(Limits::isTopic)
                .toList();
    }

    /** Reads a state with its own command, because the topics of a step belong to different slots. */
    private CompletionStage<State> readState(Server server, String topic) {
        return server.call(commands -> commands.hmget(names.state(topic), HEAD, INFO))
                .thenApply(fields -> new State(topic, text(fields.get(0)), text(fields.get(1))));
    }

    private static String text(KeyValue<byte[], byte[]> field) {
        return field.hasValue() ? new String(field.getValue(), US_ASCII) : "";
    }
}
