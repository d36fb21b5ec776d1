package io.distsync.config;

import java.time.Instant;
import java.util.Map;
import java.util.Objects;

/**
 * The stored form of a {@link ConfigDocument}.
 *
 * @param time milliseconds since 1970
 */
record StoredDocument(long version, Map<String, String> values, String author, String reason, long time) {

    StoredDocument {
        ConfigLimits.checkVersion(version);
        values.values().forEach(Objects::requireNonNull);
    }

    static StoredDocument of(ConfigDocument document) {
        return new StoredDocument(
                document.version(),
                document.values(),
                document.author(),
                document.reason(),
                document.time().toEpochMilli());
    }

    ConfigDocument toDocument(String profile) {
        return new ConfigDocument(profile, version, values, author, reason, Instant.ofEpochMilli(time));
    }

    @Override
    public String toString() {
        return "version " + version;
    }
}
