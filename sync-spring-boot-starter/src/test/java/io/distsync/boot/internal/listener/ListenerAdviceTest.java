package io.distsync.boot.internal.listener;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.wait.Waits;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.task.TaskExecutor;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

/** Tests listener methods whose calls are moved to another thread or skipped. */
@ExtendWith(OutputCaptureExtension.class)
class ListenerAdviceTest extends AbstractSyncListenerTest {

    private static final String LOST = "has lost a change or its order";

    /** The tasks of an executor that only the test runs. */
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    private final ApplicationContextRunner async =
            runner.withUserConfiguration(Asynchronous.class).withBean(TaskExecutor.class, () -> tasks::add);

    @EnableAsync
    static class Asynchronous {}

    private Runnable nextTask() {
        eventually().until(() -> !tasks.isEmpty());
        return tasks.remove();
    }

    /** Returns the numbers of successful and failed calls. */
    private static String calls(AssertableApplicationContext context) {
        var listener = service(context).status().topics().stream()
                .filter(topic -> topic.name().equals("app_state"))
                .flatMap(topic -> topic.listeners().stream())
                .findFirst()
                .orElseThrow();
        return listener.delivered() + "+" + listener.failed();
    }

    static class OnExecutor {

        private final Deliveries received;

        OnExecutor(Deliveries received) {
            this.received = received;
        }

        @Async
        @SyncListener(id = "async")
        void listen(AppState state) {
            if (state.counter() == 2) {
                throw new IllegalStateException("expected");
            }
            received.add(state.counter());
        }
    }

    @Test
    @DisplayName("F44: the next call waits for the executor, and a failure there is a failure of the listener")
    void asyncCallsKeepTheirOrder(CapturedOutput output) {
        async.withBean(OnExecutor.class).run(context -> {
            IntStream.rangeClosed(1, 3).forEach(counter -> send(context, counter));

            for (String before : List.of("0+0", "1+0", "1+1")) {
                Runnable task = nextTask();
                assertThat(calls(context)).isEqualTo(before);
                assertThat(tasks).isEmpty();
                task.run();
            }

            eventually().until(() -> calls(context).equals("2+1"));
            assertThat(received(context).all()).containsExactly(1L, 3L);
            assertThat(output).doesNotContain(LOST);
        });
    }

    @Test
    void stopWithdrawsAQueuedCallButNoCallOfTheApplication() {
        async.withBean(OnExecutor.class).run(context -> {
            send(context, 1);
            Runnable queued = nextTask();

            registry(context).stop("async");
            queued.run();
            context.getBean(OnExecutor.class).listen(new AppState(7, ""));
            nextTask().run();

            assertThat(received(context).all()).containsExactly(7L);
        });
    }

    record WithStage(Deliveries received) {
        @SyncListener
        CompletableFuture<String> listen(AppState state) {
            CompletableFuture<String> result = new CompletableFuture<>();
            received.add(result);
            return result;
        }
    }

    @Test
    @DisplayName("F44: the next call waits for a returned stage, whose failure is a failure of the listener")
    void returnedStageKeepsTheOrder() {
        runner.withBean(WithStage.class).run(context -> {
            send(context, 1);
            send(context, 2);

            ((CompletableFuture<?>) received(context).next())
                    .completeExceptionally(new IllegalStateException("expected"));
            CompletableFuture<?> second =
                    (CompletableFuture<?>) received(context).next();

            assertThat(calls(context)).isEqualTo("0+1");
            second.complete(null);
            eventually().until(() -> calls(context).equals("1+1"));
        });
    }

    @Test
    @DisplayName("F44: an unknown aspect that returns before the call is reported")
    void unknownHandOverIsReported(CapturedOutput output) {
        ProxyFactory proxy = new ProxyFactory(new OnExecutor(new Deliveries()));
        proxy.addAdvice((MethodInterceptor) call -> null);
        runner.withBean(OnExecutor.class, () -> (OnExecutor) proxy.getProxy()).run(context -> {
            send(context, 1);

            eventually().untilAsserted(() -> assertThat(output).contains("OnExecutor.listen(AppState) " + LOST));
        });
    }

    static class Skipping {
        @SyncLocked(name = "busy", onBusy = OnBusy.SKIP)
        @SyncListener
        void listen(AppState state) {}
    }

    @Test
    @DisplayName("F44: a call that a busy lock skips is reported with the alternative")
    void skippedCallIsReported(CapturedOutput output) {
        runner.withConfiguration(AutoConfigurations.of(SyncLockAutoConfiguration.class))
                .withBean(Skipping.class)
                .run(context -> {
                    send(context, 1);
                    eventually().until(() -> calls(context).equals("1+0"));
                    assertThat(output).doesNotContain(LOST);

                    LockGrant busy = context.getBean(SyncLocks.class)
                            .tryLock("busy", Waits.BOUND)
                            .orElseThrow();
                    IntStream.rangeClosed(2, 4).forEach(counter -> send(context, counter));

                    eventually().until(() -> calls(context).equals("4+0"));
                    assertThat(output)
                            .contains("(1 so far)", "(2 so far)", "use @LeaderOnly")
                            .doesNotContain("(3 so far)");
                    busy.close();
                });
    }
}
