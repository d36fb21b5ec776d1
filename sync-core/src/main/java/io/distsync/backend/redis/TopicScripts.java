package io.distsync.backend.redis;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.History;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.redis.internal.connection.Server;
import io.distsync.backend.redis.internal.connection.TopicRouter;
import io.distsync.backend.redis.internal.script.AppendScript;
import io.distsync.backend.redis.internal.script.FastPath;
import io.distsync.backend.redis.internal.script.Names;
import io.distsync.backend.redis.internal.script.QueueScript;
import io.distsync.backend.redis.internal.script.Replies;
import io.distsync.backend.redis.internal.script.ScriptArguments;
import io.distsync.backend.redis.internal.script.Scripts.Kind;
import io.distsync.backend.redis.internal.script.TurnScript;
import io.distsync.backend.redis.internal.script.UpdateScript;
import io.distsync.version.Version;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Runs the right script for a commit or a read. {@link FastPath} selects a fast script by the shape of the request.
 * If the state of the topic does not suit that script, the request falls back to the general script (ADR 0013).
 */
final class TopicScripts {

    private final TopicRouter router;
    private final Names names;
    private final RedisTurns turns;

    TopicScripts(TopicRouter router, Names names, RedisTurns turns) {
        this.router = router;
        this.names = names;
        this.turns = turns;
    }

    CompletionStage<CommitResult> commit(Commit commit) {
        return router.sendCommit(commit.topic(), server -> switch (FastPath.of(commit)) {
            case UPDATE -> commitUpdate(server, commit);
            case PUTS -> commitPuts(server, commit);
            case QUEUE -> commitToQueue(server, commit);
            case APPEND -> commitAppend(server, commit);
            case NONE -> commitGeneral(server, commit);
        });
    }

    private CompletionStage<CommitResult> commitUpdate(Server server, Commit commit) {
        UpdateScript script = new UpdateScript(commit);
        return run(server, commit, Kind.UPDATE, names.putKeys(commit.topic()), script.arguments())
                .thenCompose(reply -> Replies.isFallback(reply)
                        ? commitGeneral(server, commit)
                        : CompletableFuture.completedFuture(script.result(reply)));
    }

    private CompletionStage<CommitResult> commitPuts(Server server, Commit commit) {
        return run(server, commit, Kind.PUT, names.putKeys(commit.topic()), ScriptArguments.put(commit))
                .thenCompose(reply -> Replies.isFallback(reply)
                        ? commitGeneral(server, commit)
                        : CompletableFuture.completedFuture(Replies.put(commit, reply)));
    }

    private CompletionStage<CommitResult> commitToQueue(Server server, Commit commit) {
        return run(server, commit, Kind.QUEUE, names.queueKeys(commit.topic()), QueueScript.arguments(commit))
                .thenCompose(reply -> Replies.isFallback(reply)
                        ? commitGeneral(server, commit)
                        : CompletableFuture.completedFuture(QueueScript.result(commit, reply)));
    }

    private CompletionStage<CommitResult> commitAppend(Server server, Commit commit) {
        return run(server, commit, Kind.APPEND, names.queueKeys(commit.topic()), AppendScript.arguments(commit))
                .thenCompose(reply -> Replies.isFallback(reply)
                        ? commitGeneral(server, commit)
                        : CompletableFuture.completedFuture(AppendScript.result(commit, reply)));
    }

    private CompletionStage<CommitResult> commitGeneral(Server server, Commit commit) {
        return run(server, commit, Kind.COMMIT, names.keys(commit.topic()), ScriptArguments.commit(commit))
                .thenApply(reply -> Replies.commit(commit, reply));
    }

    /** Runs a commit script, and passes the contended keys of its reply to the turns. */
    private CompletionStage<List<?>> run(Server server, Commit commit, Kind kind, byte[][] keys, byte[][] arguments) {
        return server.run(kind, keys, arguments).thenApply(framed -> {
            TurnScript.CommitReply reply = TurnScript.CommitReply.parse(framed);
            if (Replies.isCommitted(reply.outcome()) || Replies.isConflict(reply.outcome())) {
                turns.onReply(commit, reply.contendedKeys());
            }
            return reply.outcome();
        });
    }

    CompletionStage<Page> read(String topic, Selection selection) {
        return FastPath.supportsRead(selection)
                ? router.sendIdempotent(topic, server -> readFast(server, topic, selection))
                : readGeneral(topic, selection);
    }

    private CompletionStage<Page> readFast(Server server, String topic, Selection selection) {
        return server.run(Kind.PAGE, names.pageKeys(topic), ScriptArguments.page(topic, selection))
                .thenCompose(reply -> Replies.isFallback(reply)
                        ? readGeneral(topic, selection)
                        : CompletableFuture.completedFuture(Replies.read(topic, reply)));
    }

    private CompletionStage<Page> readGeneral(String topic, Selection selection) {
        return router.runIdempotent(
                Kind.READ, topic, ScriptArguments.read(topic, selection), reply -> Replies.read(topic, reply));
    }

    CompletionStage<History> history(String topic, Version after, int limit) {
        byte[][] arguments = ScriptArguments.history(topic, after, limit);
        return router.runIdempotent(Kind.HISTORY, topic, arguments, reply -> Replies.history(topic, after, reply));
    }
}
