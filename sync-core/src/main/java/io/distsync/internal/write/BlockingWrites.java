package io.distsync.internal.write;

import io.distsync.internal.call.TopicClient;
import io.distsync.internal.concurrent.EventLoops;
import io.distsync.internal.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once for each service when a write blocks an event loop until the store replies. */
final class BlockingWrites {

    private static final Logger log = LoggerFactory.getLogger(BlockingWrites.class);

    private BlockingWrites() {}

    static void check(Write<?> write) {
        TopicClient<?> client = write.client();
        Thread thread = Thread.currentThread();
        if (client.isRemote()
                && EventLoops.isNonBlocking(thread)
                && client.context().logLimiter().isFirst(LogEvent.WRITE_BLOCKS_EVENT_LOOP)) {
            LogEvent.WRITE_BLOCKS_EVENT_LOOP
                    .on(log)
                    .log(
                            "A write to topic '{}' blocks the event loop {}, which serves no other connection meanwhile. Call"
                                    + " the asynchronous form of the method, such as {}, and wrap it in Mono.fromFuture",
                            client.givenName(),
                            thread.getName(),
                            asynchronousForm(write));
        }
    }

    private static String asynchronousForm(Write<?> write) {
        return switch (write.spanName) {
            case "update" -> "updateAsync, computeAsync or optimisticUpdateAsync";
            case "send" -> "putAsync or sendAsync";
            case "delete" -> "removeAsync or deleteAsync";
            case "compare_and_set" -> "compareAndSetAsync or putIfAbsentAsync";
            default -> "commitAsync or addAsync";
        };
    }
}
