package io.distsync.backend.redis.internal.connection;

import io.distsync.backend.redis.internal.script.GroupScript;
import io.distsync.backend.redis.internal.script.GroupScript.Call;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Sends the scripts for a server without slots, and combines consecutive commits into one call (ADR 0013). Nothing waits for a
 * group to fill: the first member hands it to the driver at once, and others join until the driver encodes it. Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // each incarnation has its own session object
final class CommitGroups {

    /*
     * Order. The scripts of a thread reach the server in the order of their calls. A commit therefore joins only a group
     * that is in the driver's queue with no script behind it. An event loop never joins, because its next script can
     * bypass that queue.
     *
     * Threads. The monitor of a group guards its members until the group is sealed. No thread holds it while it calls the
     * driver or completes a stage.
     */

    private volatile @Nullable Group last;

    CompletionStage<List<?>> evalsha(Session session, Call call) {
        if (!call.suitsGroup() || Thread.currentThread() instanceof FastThreadLocalThread) {
            return sendAlone(session, call);
        }
        CompletableFuture<List<?>> reply = new CompletableFuture<>();
        Group open = last;
        if (open == null || open.session != session || !open.join(call, reply)) {
            new Group(session, call, reply).send();
        }
        return reply;
    }

    private CompletionStage<List<?>> sendAlone(Session session, Call call) {
        CompletionStage<List<?>> reply = session.evalsha(() -> call);
        last = null;
        return reply;
    }

    private final class Group {

        private final Session session;
        private final GroupScript script;
        private final List<CompletableFuture<List<?>>> replies = new ArrayList<>();
        private volatile boolean queued;
        private boolean sealed;

        Group(Session session, Call first, CompletableFuture<List<?>> reply) {
            this.session = session;
            script = new GroupScript(first);
            replies.add(reply);
        }

        void send() {
            last = this;
            CompletionStage<List<?>> sent = session.evalsha(() -> seal().call());
            if (last != this) {
                last = null; // The other group may precede this one in the queue.
            }
            queued = true;
            sent.whenComplete(this::finish);
        }

        synchronized boolean join(Call call, CompletableFuture<List<?>> reply) {
            return queued && !sealed && script.add(call) && replies.add(reply);
        }

        private synchronized GroupScript seal() {
            sealed = true;
            if (last == this) {
                last = null; // releases the payloads
            }
            return script;
        }

        private void finish(List<?> all, @Nullable Throwable failure) {
            seal(); // The driver can fail a command without encoding it.
            for (int i = 0; i < replies.size(); i++) {
                CompletableFuture<List<?>> reply = replies.get(i);
                try {
                    if (failure == null) {
                        reply.complete(script.reply(i, all));
                    } else if (replies.size() > 1 && Failures.isPermissionDenied(failure)) {
                        resendAlone(script.member(i), reply);
                    } else {
                        reply.completeExceptionally(failure);
                    }
                } catch (RuntimeException e) {
                    reply.completeExceptionally(e);
                }
            }
        }

        /** Redis refuses the whole call if the user may not access the keys of one member. */
        private void resendAlone(Call call, CompletableFuture<List<?>> reply) {
            sendAlone(session, call).whenComplete((own, failure) -> {
                if (failure == null) {
                    reply.complete(own);
                } else {
                    reply.completeExceptionally(failure);
                }
            });
        }
    }
}
