package io.distsync.backend.redis;

import io.distsync.backend.support.MalformedDataException;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.ServiceClosedException;
import io.distsync.error.SyncException;
import io.lettuce.core.RedisCommandExecutionException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Says of what went wrong whether it may have had an effect. */
final class Failures {

    /** The server refused for a reason that passes, before it did anything. */
    private static final Set<String> PASSING = Set.of(
            "BUSY",
            "MASTERDOWN",
            "CLUSTERDOWN",
            "TRYAGAIN",
            "MOVED",
            "ASK",
            "OOM",
            "MISCONF",
            "NOREPLICAS",
            "NOSCRIPT");

    /** The server is not the one that holds the slot, or does not know who does. */
    private static final Set<String> ELSEWHERE = Set.of("MOVED", "ASK", "CLUSTERDOWN", "READONLY");

    private static final Set<String> CLUSTER = Set.of("CROSSSLOT", "MOVED", "ASK", "CLUSTERDOWN");

    private static final String WRONG_TYPE = "WRONGTYPE";

    /** The server refused, and will do so again. */
    private static final Set<String> LASTING = Set.of("NOAUTH", "WRONGPASS", "NOPERM", "CROSSSLOT", WRONG_TYPE);

    private Failures() {}

    /** What a stage failed with, without what stages put around it. */
    static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** Starts an asynchronous call. If the call throws, returns a stage that has failed with the exception. */
    static <R> CompletionStage<R> capture(Supplier<CompletionStage<R>> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    static ServiceClosedException backendClosed() {
        return new ServiceClosedException("the backend is closed");
    }

    /** A commit that failed. */
    static RuntimeException ofCommit(String topic, Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof SyncException || cause instanceof IllegalArgumentException) {
            return (RuntimeException) cause;
        }
        RuntimeException refusal = refusal(topic, cause);
        boolean inTheMiddle = code(cause).equals("NOPERM")
                && String.valueOf(cause.getMessage()).contains("script");
        return refusal != null && !inTheMiddle
                ? refusal
                : new OutcomeUnknownException(
                        "no answer of Redis to a commit to topic '" + topic + "': " + cause.getMessage(), cause);
    }

    /** Something failed that changes nothing. */
    static RuntimeException ofRead(String topic, Throwable failure) {
        Throwable cause = unwrap(failure);
        if (cause instanceof SyncException || cause instanceof IllegalArgumentException) {
            return (RuntimeException) cause;
        }
        if (cause instanceof MalformedDataException) {
            return new RejectedException(
                    "topic '" + topic + "' cannot be read, it holds what is not ours: " + cause.getMessage(), cause);
        }
        RuntimeException refusal = refusal(topic, cause);
        return refusal != null
                ? refusal
                : new BackendUnavailableException(
                        "no answer of Redis for topic '" + topic + "': " + cause.getMessage(), cause);
    }

    /** The innermost reason. Lettuce wraps it in exceptions that name only the failed connection. */
    static String reason(Throwable failure) {
        Throwable cause = failure;
        while (!(cause instanceof SyncException) && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    /** A server that cannot be used: out of reach, or it will not have us. */
    static NotAppliedException ofServer(String name, @Nullable Throwable failure) {
        String why = failure == null ? "the connection was lost" : reason(failure);
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            boolean rejected = cause instanceof RejectedException;
            if ((rejected || isErrorReply(cause)) && isLasting(cause)) {
                return new RejectedException("Redis at " + name + " refuses this client: " + cause.getMessage(), cause);
            }
            if (rejected) {
                return new RejectedException("Redis at " + name + " cannot be used: " + cause.getMessage(), cause);
            }
        }
        String message = "Redis at " + name + " cannot be reached: " + why;
        return failure == null
                ? new BackendUnavailableException(message)
                : new BackendUnavailableException(message, failure);
    }

    private static boolean isLasting(Throwable cause) {
        return LASTING.contains(code(cause))
                || String.valueOf(cause.getMessage()).contains("DB index is out of range");
    }

    /** A map of a cluster that cannot be read. */
    static Throwable ofMap(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains("cluster support disabled")
                ? new RejectedException(
                        "the server is not a node of a Redis Cluster; use RedisSyncBackend.builder(RedisURI), or"
                                + " spring.data.redis.host with Spring Boot",
                        failure)
                : failure;
    }

    /** Returns whether the server replied with an error. Other failures come from the driver or the network. */
    static boolean isErrorReply(Throwable failure) {
        return failure instanceof RedisCommandExecutionException;
    }

    /** Returns whether the server replied that it is in a {@link ServerCondition}. */
    static boolean isServerCondition(Throwable failure) {
        return isErrorReply(failure) && ServerCondition.anyHasErrorCode(code(failure));
    }

    static boolean isMissingRight(Throwable failure) {
        return code(unwrap(failure)).equals("NOPERM");
    }

    static boolean isUnknownCommand(Throwable failure) {
        return String.valueOf(unwrap(failure).getMessage()).startsWith("ERR unknown command");
    }

    /** Whether only a node of a cluster fails like this. */
    static boolean isOfACluster(Throwable failure) {
        return CLUSTER.contains(code(unwrap(failure)));
    }

    /** Whether another server of a cluster has to be asked. */
    static boolean isElsewhere(Throwable failure) {
        return ELSEWHERE.contains(code(failure));
    }

    private static @Nullable RuntimeException refusal(String topic, Throwable cause) {
        if (!isErrorReply(cause)) {
            return null;
        }
        String code = code(cause);
        String message = "Redis refused a request for topic '" + topic + "': " + cause.getMessage();
        if (PASSING.contains(code) || isServerCondition(cause)) {
            return new BackendUnavailableException(message, cause);
        }
        return LASTING.contains(code) ? new RejectedException(message, cause) : null;
    }

    /** The first word of the error, or of the error a script met; up to Redis 6.2 that one comes in the middle. */
    private static String code(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (message.contains(WRONG_TYPE)) {
            return WRONG_TYPE; // by a script, in the middle of the message
        }
        int inScript = message.indexOf(": -");
        String text = inScript >= 0 ? message.substring(inScript + 3) : message;
        int end = text.indexOf(' ');
        return end < 0 ? text : text.substring(0, end);
    }
}
