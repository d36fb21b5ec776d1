package io.distsync.boot.internal.method;

import io.distsync.internal.recipe.ForeignWork;
import io.micrometer.observation.Observation;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.FlowAdapters;
import org.reactivestreams.Publisher;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Flux;

/** Waits for the work behind the result of a job's method. */
public final class JobResult {

    private static final boolean REACTOR =
            ClassUtils.isPresent("reactor.core.publisher.Mono", JobResult.class.getClassLoader());

    private JobResult() {}

    /** Returns whether the type needs a subscriber. */
    public static boolean isPublisher(Class<?> type) {
        return Flow.Publisher.class.isAssignableFrom(type)
                || (!CompletionStage.class.isAssignableFrom(type)
                        && ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null);
    }

    /** Returns whether the result stands for work that can outlast the method. */
    public static boolean isAsynchronous(@Nullable Object result) {
        return result instanceof Future
                || result instanceof CompletionStage
                || (result != null && isPublisher(result.getClass()));
    }

    /** Waits for an asynchronous result. An interrupt cancels a subscription, but never a future. */
    static void await(@Nullable Object result, @Nullable Observation observation)
            throws InterruptedException, ExecutionException {
        if (result instanceof CompletionStage<?> stage) {
            ForeignWork.awaitEnd(stage.toCompletableFuture());
        } else if (result instanceof Future<?> future) {
            ForeignWork.awaitEnd(future);
        } else if (result != null && isPublisher(result.getClass())) {
            drain(result, observation);
        }
    }

    private static void drain(Object result, @Nullable Observation observation)
            throws InterruptedException, ExecutionException {
        Flow.Publisher<?> publisher =
                result instanceof Flow.Publisher<?> flow ? flow : ReactiveStreams.adapt(result, observation);
        CompletableFuture<Void> ended = new CompletableFuture<>();
        publisher.subscribe(new Drain(ended));
        try {
            ended.get();
        } catch (InterruptedException e) {
            ended.cancel(true);
            throw e;
        }
    }

    private record Drain(CompletableFuture<Void> ended) implements Flow.Subscriber<Object> {

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            var unused = ended.whenComplete((result, failure) -> {
                if (ended.isCancelled()) {
                    subscription.cancel();
                }
            });
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(Object item) {}

        @Override
        public void onError(Throwable failure) {
            ended.completeExceptionally(failure);
        }

        @Override
        public void onComplete() {
            ended.complete(null);
        }
    }

    /** A separate class, because Reactive Streams is optional. */
    private static final class ReactiveStreams {

        static Flow.Publisher<?> adapt(Object result, @Nullable Observation observation) {
            Publisher<?> publisher = Objects.requireNonNull(
                            ReactiveAdapterRegistry.getSharedInstance().getAdapter(result.getClass()))
                    .toPublisher(result);
            if (REACTOR && observation != null) {
                publisher = Flux.from(publisher)
                        .contextWrite(context -> context.put("micrometer.observation", observation));
            }
            return FlowAdapters.toFlowPublisher(publisher);
        }
    }
}
