package io.distsync.internal.recipe;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.NothingLeftBehind;
import io.distsync.SyncService;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Checks the rule of {@link RecipeRuntime} on each {@code close()} method that ends a listener of a recipe. */
@Timeout(60)
@SlowTest
class ClosingRuleTest {

    private static final Duration LONG_GRACE = Duration.ofHours(1);

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final List<AutoCloseable> resources = new CopyOnWriteArrayList<>(List.of(store));
    private final List<Thread> calls = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Runnable> restOfTheCallback = new CompletableFuture<>();
    private final CompletableFuture<Void> returned = new CompletableFuture<>();

    @AfterEach
    void closeResources() throws Exception {
        finishCallback();
        while (!resources.isEmpty()) {
            resources.remove(resources.size() - 1).close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void closeWaitsForTheRunningCallbackAndNoOtherStarts(ListeningRecipe recipe) throws Exception {
        Runnable close = openWithBlockedCallback(recipe, LONG_GRACE);

        CompletableFuture<Boolean> returnedFirst = startAndAwaitBlocking(() -> {
            close.run();
            return returned.isDone();
        });
        finishCallback();

        assertThat(returnedFirst).succeedsWithin(BOUND).isEqualTo(true);
        assertThatNoOtherCallbackStarts();
    }

    /** The listener of an election view belongs to the service, whose wait ends with an interrupt. */
    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "ELECTION_VIEW")
    void interruptNeitherEndsTheWaitNorIsLost(ListeningRecipe recipe) {
        Runnable close = openWithBlockedCallback(recipe, LONG_GRACE);

        CompletableFuture<Boolean> waitedAndInterrupted = startAndAwaitBlocking(() -> {
            Thread.currentThread().interrupt();
            close.run();
            return returned.isDone() && Thread.interrupted();
        });
        finishCallback();

        assertThat(waitedAndInterrupted).succeedsWithin(BOUND).isEqualTo(true);
    }

    /** A hand-over gives the store five seconds, so only one method of each such recipe is checked. The suite of jobs checks theirs in virtual time. */
    @ParameterizedTest
    @EnumSource(
            mode = EXCLUDE,
            names = {"CANDIDACY", "SHARD_GROUP", "JOBS"})
    void closeDoesNotWaitForACallbackThatOutlastsTheGrace(ListeningRecipe recipe) throws Exception {
        Runnable close = openWithBlockedCallback(recipe, Duration.ofMillis(100));

        assertThat(inBackground(close)).succeedsWithin(BOUND);

        assertThat(returned).isNotDone();
        assertThatNoOtherCallbackStarts();
    }

    @ParameterizedTest
    @EnumSource(
            mode = EXCLUDE,
            names = {"CANDIDACY", "ELECTIONS", "PROJECTION", "SHARD_GROUP", "SHARDS", "JOBS"})
    void callbackThatOutlastsTheGraceIsLogged(ListeningRecipe recipe) {
        Runnable close = openWithBlockedCallback(recipe, Duration.ofMillis(1));
        Logger log = (Logger) LoggerFactory.getLogger("io.distsync");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        log.addAppender(lines);
        resources.add(() -> log.detachAppender(lines));

        assertThat(inBackground(close)).succeedsWithin(BOUND);

        assertThat(lines.list).anyMatch(line -> line.getFormattedMessage().contains("was still running 1 ms after"));
    }

    @ParameterizedTest
    @EnumSource
    void callbackCanCloseWithoutWaitingForItself(ListeningRecipe recipe) throws Exception {
        Runnable close = openWithBlockedCallback(recipe, LONG_GRACE);

        restOfTheCallback.complete(close);

        assertThat(returned).succeedsWithin(BOUND);
        assertThatNoOtherCallbackStarts();
    }

    @ParameterizedTest
    @EnumSource
    void closeIsIdempotent(ListeningRecipe recipe) {
        Runnable close = openWithBlockedCallback(recipe, LONG_GRACE);
        finishCallback();
        close.run();

        assertThat(inBackground(close)).succeedsWithin(BOUND);
    }

    /** Returns the method under test. The first callback blocks, and a second callback is due if the recipe has one. */
    private Runnable openWithBlockedCallback(ListeningRecipe recipe, Duration grace) {
        SyncService service = SyncService.builder(store).shutdownGrace(grace).build();
        resources.add(service);
        ListeningRecipe.Opened opened = recipe.open(service, () -> {
            calls.add(Thread.currentThread());
            restOfTheCallback.join().run();
            returned.complete(null);
        });
        resources.addAll(opened.resources());
        eventually().until(() -> !calls.isEmpty());
        opened.change().run();
        return opened.close();
    }

    private void finishCallback() {
        restOfTheCallback.complete(() -> {});
    }

    private static CompletableFuture<Void> inBackground(Runnable close) {
        return CompletableFuture.runAsync(close, task -> new Thread(task).start());
    }

    private static CompletableFuture<Boolean> startAndAwaitBlocking(Supplier<Boolean> task) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Thread thread = new Thread(() -> result.complete(task.get()));
        thread.start();
        eventually().until(() -> result.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
        return result;
    }

    /** The thread of the first callback would make the second call, so its end proves that there is none. */
    private void assertThatNoOtherCallbackStarts() throws Exception {
        closeResources();
        calls.get(0).join();
        assertThat(calls).hasSize(1);
    }
}
