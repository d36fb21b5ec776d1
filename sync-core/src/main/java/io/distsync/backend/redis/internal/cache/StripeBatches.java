package io.distsync.backend.redis.internal.cache;

import io.distsync.backend.CacheStore.Reply;
import io.distsync.backend.redis.internal.connection.Failures;
import io.distsync.internal.concurrent.Futures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Sends a request for many stripes in as few scripts as the server accepts. */
final class StripeBatches {

    private StripeBatches() {}

    /**
     * Returns the reply for each stripe. A cluster needs one script for each, because the keys of a script must share
     * a slot. If a server rejects the common script, each stripe is tried alone. A damaged key then affects only its
     * own stripe, and a proxy in front of several shards can route the scripts.
     *
     * @param request runs one script for the given stripes, and may be repeated
     */
    static List<CompletionStage<Reply>> send(
            List<Integer> stripes, boolean clustered, Function<List<Integer>, CompletionStage<List<Reply>>> request) {
        Function<Integer, CompletionStage<Reply>> alone =
                stripe -> request.apply(List.of(stripe)).thenApply(replies -> replies.get(0));
        if (clustered || stripes.size() < 2) {
            return stripes.stream().map(alone).toList();
        }
        CompletionStage<List<Reply>> together = request.apply(stripes);
        return IntStream.range(0, stripes.size())
                .mapToObj(i -> together.thenApply(replies -> replies.get(i))
                        .exceptionallyCompose(failure ->
                                Failures.isErrorReply(Futures.unwrap(failure)) && !Failures.isWriteRefusal(failure)
                                        ? alone.apply(stripes.get(i))
                                        : CompletableFuture.failedFuture(failure)))
                .toList();
    }
}
