package io.distsync.internal.context;

import io.distsync.error.UndecodableStateException;
import io.distsync.internal.log.LogEvent;
import io.distsync.version.Version;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports stored values that cannot be decoded. */
public final class UndecodableValues {

    private static final Logger log = LoggerFactory.getLogger(UndecodableValues.class);

    private UndecodableValues() {}

    /**
     * Logs and counts a value that is skipped.
     *
     * @return the error for listeners
     */
    public static UndecodableStateException report(
            ServiceContext context,
            TopicFormat<?> format,
            String key,
            Version version,
            UndecodableStateException reason) {
        context.metrics().undecodable(format.givenName());
        LogEvent.VALUE_UNDECODABLE
                .on(log)
                .log(
                        "Skipped revision {}{} because it cannot be decoded: {}",
                        version,
                        key.isEmpty() ? "" : ", key '" + key + "',",
                        reason.getMessage());
        return TopicFormat.at(version, reason);
    }
}
