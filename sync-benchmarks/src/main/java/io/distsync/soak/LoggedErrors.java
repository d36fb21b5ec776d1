package io.distsync.soak;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.Objects;
import org.slf4j.LoggerFactory;

/** Reports every error that the library logs as a violation, because no injected fault should cause an error log. */
final class LoggedErrors extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    private static final String LIBRARY = "io.distsync";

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
        if (event.getLevel().isGreaterOrEqual(Level.ERROR)) {
            String thrown = event.getThrowableProxy() == null
                    ? ""
                    : ": " + Objects.requireNonNull(event.getThrowableProxy()).getClassName() + ", "
                            + event.getThrowableProxy().getMessage();
            violations.report("The library logged an error: " + event.getFormattedMessage() + thrown);
        }
    }

    @Override
    public void close() {
        logger.detachAppender(this);
        stop();
    }
}
