package io.distsync.boot.internal.election;

import io.distsync.boot.LeaderOnly;
import io.distsync.boot.NotLeaderException;
import io.distsync.boot.OnBusy;
import io.distsync.boot.internal.method.AnnotatedMethods;
import io.distsync.boot.internal.method.BeanMethods;
import io.distsync.boot.internal.method.CallerTransaction;
import io.distsync.boot.internal.method.MissedCalls;
import io.distsync.election.LeaderTerm;
import io.distsync.internal.message.Text;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.ProxyMethodInvocation;

/** Invokes a method only while this node is the leader. */
public final class LeaderInterceptor implements MethodInterceptor {

    private static final Logger log = LoggerFactory.getLogger(LeaderInterceptor.class);

    private final AnnotatedMethods<LeaderOnly, LeaderMethod> methods;
    private final Leaderships leaderships;
    private final MissedCalls missedCalls;

    public LeaderInterceptor(
            AnnotatedMethods<LeaderOnly, LeaderMethod> methods, Leaderships leaderships, MissedCalls missedCalls) {
        this.methods = methods;
        this.leaderships = leaderships;
        this.missedCalls = missedCalls;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object target = BeanMethods.beanOf(call);
        LeaderMethod method = methods.of(call.getMethod(), BeanMethods.classOf(target));
        Participation participation = leaderships.ensureJoined(method.election());
        if (participation == null) {
            return skipOrFail(method);
        }
        return missedCalls.invoke((ProxyMethodInvocation) call, new Leadership(leaderships, participation, method));
    }

    /** The leadership of an election, as the only part of a method's work. */
    private record Leadership(Leaderships leaderships, Participation participation, LeaderMethod method)
            implements MissedCalls.Parts {

        @Override
        public @Nullable Object invoke(ProxyMethodInvocation call, IntPredicate filter) throws Throwable {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            CompletableFuture<Void> remainder = CompletableFuture.completedFuture(null);
            try {
                Optional<LeaderTerm> term = leaderships.beginCall(participation, ended);
                if (term.isEmpty() || !filter.test(0)) {
                    return skipOrFail(method);
                }
                remainder = CallerTransaction.whenEnded(call);
                Object result = leaderships.invokeInTerm(term.get(), call.invocableClone());
                if (result instanceof CompletionStage<?> stage) {
                    leaderships.detachCall(participation, ended);
                    remainder = remainder.runAfterBoth(stage.handle((value, failure) -> true), () -> {});
                    if (method.method().returnsStage()) {
                        return copyOf(stage);
                    }
                }
                return result;
            } finally {
                var unused = remainder.thenAccept(ended::complete);
            }
        }

        @Override
        public void onArrival(IntConsumer callback) {
            participation.onElected().add(() -> callback.accept(0));
        }
    }

    /** A caller that cancels the method's own stage, or gives it a timeout, would permit a hand-over while the work continues. */
    private static Object copyOf(CompletionStage<?> stage) {
        CompletableFuture<@Nullable Object> copy = new CompletableFuture<>();
        var unused = stage.handle(
                (value, failure) -> failure == null ? copy.complete(value) : copy.completeExceptionally(failure));
        return copy;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The future is returned to the caller.
    private static @Nullable Object skipOrFail(LeaderMethod method) {
        String place = method.method().place();
        String election = "'" + Text.printable(method.election()) + "'";
        if (method.otherwise() == OnBusy.SKIP) {
            log.debug("This node is not the leader of {}; skipped {}", election, place);
            return method.method().nothing();
        }
        NotLeaderException failure =
                new NotLeaderException("this node is not the leader of " + election + "; " + place + " was not called");
        if (method.method().returnsStage()) {
            return CompletableFuture.failedFuture(failure);
        }
        throw failure;
    }
}
