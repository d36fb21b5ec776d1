package io.distsync.logging;

import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;
import org.slf4j.spi.NOPLoggingEventBuilder;

/**
 * An event that a backend or a recipe logs. Each line carries the stable name of its event under {@value #KEY}, which
 * structured log formats write as a field. A module declares its events in an enum that implements this interface.
 */
public interface DocumentedLogEvent {

    /** The key of the event name, as defined by the Elastic Common Schema. */
    String KEY = "event.action";

    /** Returns the name, the level and the meaning of the event. */
    Definition definition();

    /**
     * Starts a log line for this event at its level. Line breaks and other control characters in the arguments are
     * escaped, so that user input cannot forge a line.
     */
    default LoggingEventBuilder on(Logger log) {
        Definition event = definition();
        return log.isEnabledForLevel(event.level())
                ? new SingleLineEvent(log.atLevel(event.level())).addKeyValue(KEY, event.id())
                : NOPLoggingEventBuilder.singleton();
    }

    /**
     * The documented attributes of an event.
     *
     * @param id the name, which stays the same across releases, such as {@code sync.store.lost}
     * @param level the level of each line
     * @param meaning the explanation for operators
     */
    record Definition(String id, Level level, String meaning) {}
}
