package io.distsync.boot.autoconfigure.election;

import io.distsync.boot.LeaderOnly;
import io.distsync.boot.NotLeaderException;
import io.distsync.boot.OnBusy;
import io.distsync.boot.autoconfigure.method.AnnotatedMethods;
import io.distsync.election.LeaderTerm;
import io.distsync.log.Text;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;

/** Invokes a method only while this node is the leader. */
final class LeaderInterceptor implements MethodInterceptor {

    private static final Logger log = LoggerFactory.getLogger(LeaderInterceptor.class);

    private final AnnotatedMethods<LeaderOnly, LeaderMethod> methods;
    private final Leaderships leaderships;

    LeaderInterceptor(AnnotatedMethods<LeaderOnly, LeaderMethod> methods, Leaderships leaderships) {
        this.methods = methods;
        this.leaderships = leaderships;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Object target = Objects.requireNonNull(call.getThis());
        LeaderMethod method = methods.of(call.getMethod(), AopUtils.getTargetClass(target));
        Optional<LeaderTerm> term = leaderships.termForCall(method.election());
        return term.isPresent() ? leaderships.invokeInTerm(term.get(), call) : skipOrFail(method);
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
