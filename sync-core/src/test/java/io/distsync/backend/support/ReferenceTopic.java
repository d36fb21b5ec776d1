package io.distsync.backend.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.History;
import io.distsync.backend.Payload;
import io.distsync.backend.SyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.version.Version;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;

/** A new topic of a backend, and the {@link TopicStore} with which it must agree. */
public final class ReferenceTopic {

    public static final String REJECTED = "rejected";

    public final String topic = UUID.randomUUID().toString();
    private final Map<Long, Version> versions = new HashMap<>();
    public final TopicStore model = new TopicStore(
            topic,
            1,
            Version.ABSENT,
            changes -> changes.forEach(change -> versions.put(change.version().revision(), change.version())));
    private final ReferenceParts parts = new ReferenceParts();
    private final SyncBackend backend;
    private final LongSupplier clock;
    private final Consumer<String> kinds;

    /** @param kinds receives the kind of each compared result, and the cause of each compared change */
    public ReferenceTopic(SyncBackend backend, LongSupplier clock, Consumer<String> kinds) {
        this.backend = backend;
        this.clock = clock;
        this.kinds = kinds;
    }

    public void compare(Commit commit, @Nullable CommitResult actual) {
        List<Check> checks = commit.checks().stream()
                .map(check -> check instanceof Check.VersionIs is
                        ? Check.versionIs(
                                is.key(), versions.getOrDefault(is.version().revision(), Version.ABSENT))
                        : check)
                .toList();
        CommitResult expected;
        try {
            expected = parts.commit(
                    new Commit(
                            topic,
                            commit.request(),
                            Version.ABSENT,
                            checks,
                            commit.mutations(),
                            commit.selection(),
                            commit.options(),
                            commit.headers(),
                            commit.parts()),
                    each -> model.commit(each, clock.getAsLong()));
        } catch (RejectedException e) {
            expected = null;
        }
        assertThat(describe(actual)).as("%s", commit).isEqualTo(describe(expected));
        kinds.accept(actual == null ? REJECTED : actual.getClass().getSimpleName());
    }

    public void compareHistory() {
        List<Change> actual = ((History.Changes) backend.history(topic, Version.ABSENT, 10_000)
                        .toCompletableFuture()
                        .join())
                .changes();
        assertThat(describe(actual))
                .isEqualTo(describe(((History.Changes) model.history(Version.ABSENT, 10_000)).changes()));
        long link = 0;
        Map<String, Version> current = new HashMap<>();
        for (Change change : actual) {
            assertThat(change.previousLink()).isEqualTo(link);
            assertThat(change.previous()).isEqualTo(current.getOrDefault(change.key(), Version.ABSENT));
            link = change.version().link();
            current.put(change.key(), change.isTombstone() ? Version.ABSENT : change.version());
            kinds.accept(change.cause().name());
        }
    }

    /** Returns {@code null} for a rejected commit. */
    public static @Nullable CommitResult resultOf(CompletionStage<CommitResult> reply) {
        try {
            return reply.toCompletableFuture().join();
        } catch (CompletionException e) {
            assertThat(e).cause().isInstanceOf(RejectedException.class).hasMessageContaining("entry '");
            return null;
        }
    }

    /** Describes all components of a value except links and epochs, which each store chooses. */
    public static String describe(@Nullable Object value) {
        if (value instanceof Version version) {
            return version.isAbsent() ? "absent" : "#" + version.revision();
        } else if (value instanceof Payload payload) {
            return HexFormat.of().formatHex(payload.bytes());
        } else if (value instanceof Map<?, ?> map) {
            return new TreeMap<>(map).toString();
        } else if (value instanceof Set<?> set) {
            return new TreeSet<>(set).toString();
        } else if (value instanceof List<?> list) {
            return list.stream().map(ReferenceTopic::describe).toList().toString();
        } else if (value instanceof Record record) {
            StringJoiner text = new StringJoiner(", ", record.getClass().getSimpleName() + "[", "]");
            for (RecordComponent component : record.getClass().getRecordComponents()) {
                if (!component.getName().equals("previousLink")) {
                    text.add(describe(ReflectionSupport.invokeMethod(component.getAccessor(), record)));
                }
            }
            return text.toString();
        }
        return String.valueOf(value);
    }
}
