package io.distsync.backend;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Collects the warnings about the size of a log. */
public final class LogSizeWarnings extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    private final Logger source = (Logger) LoggerFactory.getLogger("io.distsync.internal.backend.LogSizeWarning");
    private final List<String> lines = new CopyOnWriteArrayList<>();

    public LogSizeWarnings() {
        start();
        source.addAppender(this);
    }

    public List<String> lines() {
        return lines;
    }

    @Override
    protected void append(ILoggingEvent event) {
        lines.add(event.getFormattedMessage());
    }

    @Override
    public void close() {
        source.detachAppender(this);
    }
}
