package io.distsync;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Scope;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Builds each object with the application's class loader, and then uses it from a thread that lacks it, as the common pool does. */
class CallbackClassLoaderTest {

    private static final Topic<String> TOPIC = Topic.of("topic", String.class);

    private final ClassLoader application = new ClassLoader() {};
    private final CompletableFuture<ClassLoader> seen = new CompletableFuture<>();
    private final SyncService service = inApplication(SyncService::local);

    @AfterEach
    void close() {
        service.close();
    }

    @Test
    void listenerHasTheClassLoaderOfTheApplication() {
        var unused = service.map(TOPIC).follow(Scope.entries(), Version.ABSENT, changes -> observe());

        service.map(TOPIC).put("key", "value");

        assertThat(seen).succeedsWithin(BOUND).isSameAs(application);
    }

    @Test
    void callbackOfARecipeHasTheClassLoaderOfTheApplication() {
        try (SyncJobs jobs = inApplication(() -> SyncJobs.builder(service).build())) {
            jobs.schedule("job", JobSchedule.fixedRate(Duration.ofHours(1)), run -> observe());

            assertThat(seen).succeedsWithin(BOUND).isSameAs(application);
        }
    }

    @Test
    void callbackAfterTheCloseHasTheClassLoaderOfTheApplication() {
        RecipeRuntime runtime =
                inApplication(() -> RecipeRuntime.builder(service, "recipe").build());
        runtime.close();

        runtime.callbacks().execute(this::observe);

        assertThat(seen).succeedsWithin(BOUND).isSameAs(application);
    }

    @Test
    void timerHasTheClassLoaderOfTheApplication() {
        try (Scheduler timer = inApplication(() -> Scheduler.threaded("timer"))) {
            timer.schedule(this::observe, Duration.ZERO);

            assertThat(seen).succeedsWithin(BOUND).isSameAs(application);
        }
    }

    @Test
    void objectThatWasBuiltWithTheSystemClassLoaderTakesThatOfItsCaller() {
        try (Scheduler timer = with(ClassLoader.getSystemClassLoader(), () -> Scheduler.threaded("timer"))) {
            var unused = inApplication(() -> timer.schedule(this::observe, Duration.ZERO));

            assertThat(seen).succeedsWithin(BOUND).isSameAs(application);
        }
    }

    private void observe() {
        seen.complete(Thread.currentThread().getContextClassLoader());
    }

    private <T> T inApplication(Supplier<T> action) {
        return with(application, action);
    }

    private static <T> T with(ClassLoader loader, Supplier<T> action) {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            return action.get();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
