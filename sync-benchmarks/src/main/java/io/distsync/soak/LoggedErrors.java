package io.distsync.soak;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.Objects;
import org.slf4j.LoggerFactory;

/** Reports every error that the library logs as a violation, except for the one that a fault can cause. */
final class LoggedErrors extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    private static final String LIBRARY = "io.distsync";

    /** A node that stops during an outage cannot deliver its evictions, and says so. */
    private static final String EXPECTED = "sync.cache.invalidations_lost";

    private final Violations violations;
    private final Logger logger = (Logger) LoggerFactory.getLogger(LIBRARY);

    private LoggedErrors(Violations violations) {
        this.violations = violations;
    }

    /**
     * Attaches an appender until it is closed. Also silences the Kafka clients' warnings about an unavailable broker.
     */
    static LoggedErrors to(Violations violations) {
        LoggedErrors errors = new LoggedErrors(violations);
        errors.setContext(errors.logger.getLoggerContext());
        errors.start();
        errors.logger.addAppender(errors);
        ((Logger) LoggerFactory.getLogger("org.apache.kafka")).setLevel(Level.ERROR);
        return errors;
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getLevel().isGreaterOrEqual(Level.ERROR) && !isExpected(event)) {
            String thrown = event.getThrowableProxy() == null
                    ? ""
                    : ": " + Objects.requireNonNull(event.getThrowableProxy()).getClassName() + ", "
                            + event.getThrowableProxy().getMessage();
            violations.report("The library logged an error: " + event.getFormattedMessage() + thrown);
        }
    }

    private static boolean isExpected(ILoggingEvent event) {
        return event.getKeyValuePairs() != null
                && event.getKeyValuePairs().stream().anyMatch(pair -> EXPECTED.equals(pair.value));
    }

    @Override
    public void close() {
        logger.detachAppender(this);
        stop();
    }
}
