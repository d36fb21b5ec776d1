package io.distsync.backend.raft;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Runs an action on the thread that reaches a log statement, at any level. Tests stop or observe Ratis with it. */
final class LogHook extends TurboFilter implements AutoCloseable {

    private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final AtomicInteger calls = new AtomicInteger();
    private final String text;
    private final Runnable action;

    private LogHook(String text, Runnable action) {
        this.text = text;
        this.action = action;
    }

    /** Matches the statements whose format contains the text. */
    static LogHook on(String text, Runnable action) {
        LogHook hook = new LogHook(text, action);
        hook.logging.addTurboFilter(hook);
        return hook;
    }

    /** Returns whether the current thread belongs to the Ratis server of the member. */
    static boolean isThreadOf(String member) {
        return Thread.currentThread().getName().startsWith(member + "~");
    }

    int calls() {
        return calls.get();
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            ch.qos.logback.classic.Logger logger,
            ch.qos.logback.classic.Level level,
            @Nullable String format,
            Object @Nullable [] arguments,
            @Nullable Throwable failure) {
        if (format != null && format.contains(text)) {
            calls.incrementAndGet();
            action.run();
        }
        return FilterReply.NEUTRAL;
    }

    @Override
    public void close() {
        logging.getTurboFilterList().remove(this);
    }
}
