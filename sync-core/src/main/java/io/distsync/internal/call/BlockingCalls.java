package io.distsync.internal.call;

import io.distsync.internal.concurrent.EventLoops;
import io.distsync.internal.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns once for each service when a read blocks an event loop until the store replies, and once when a write does. */
public final class BlockingCalls {

    private static final Logger log = LoggerFactory.getLogger(BlockingCalls.class);

    private static final String REMEDY = " blocks the event loop {}, which serves no other connection meanwhile. Call"
            + " the asynchronous form of the method, such as {}, and wrap it in Mono.fromFuture";

    private BlockingCalls() {}

    static void checkRead(TopicClient<?> client) {
        if (isFirst(client, LogEvent.READ_BLOCKS_EVENT_LOOP)) {
            LogEvent.READ_BLOCKS_EVENT_LOOP
                    .on(log)
                    .log(
                            "A read of topic '{}'" + REMEDY,
                            client.givenName(),
                            Thread.currentThread().getName(),
                            "getAsync or fetchLatestAsync");
        }
    }

    /** Checks a blocking write, whose kind the name of its span gives. */
    public static void checkWrite(TopicClient<?> client, String spanName) {
        if (isFirst(client, LogEvent.WRITE_BLOCKS_EVENT_LOOP)) {
            LogEvent.WRITE_BLOCKS_EVENT_LOOP
                    .on(log)
                    .log(
                            "A write to topic '{}'" + REMEDY,
                            client.givenName(),
                            Thread.currentThread().getName(),
                            asynchronousForm(spanName));
        }
    }

    private static boolean isFirst(TopicClient<?> client, LogEvent event) {
        return client.isRemote()
                && EventLoops.isNonBlocking(Thread.currentThread())
                && client.context().logLimiter().isFirst(event);
    }

    private static String asynchronousForm(String spanName) {
        return switch (spanName) {
            case "update" -> "updateAsync, computeAsync or optimisticUpdateAsync";
            case "send" -> "putAsync or sendAsync";
            case "delete" -> "removeAsync or deleteAsync";
            case "compare_and_set" -> "compareAndSetAsync or putIfAbsentAsync";
            default -> "commitAsync or addAsync";
        };
    }
}
