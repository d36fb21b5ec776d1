package io.distsync.boot.web;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/** Configuration properties for the responses that carry streams to browsers. */
@ConfigurationProperties("sync.streams")
public final class SyncStreamResponseProperties {

    /** Time after which a stream ends, so that its browser reconnects through the security rules. From 1s to 30d. Unlimited by default. */
    private @Nullable Duration maxAge;

    /**
     * Whether the application's message converters or codecs write the values. Otherwise, its JsonMapper bean does. If not set, the
     * bean writes them, and the node warns if a custom converter would write other JSON.
     */
    private @Nullable Boolean useConverters;

    SyncStreamResponseProperties() {}

    /** Returns the time after which a stream ends, or {@code null} for no limit. */
    public @Nullable Duration getMaxAge() {
        return maxAge;
    }

    /** Sets the maximum age. Rejects an invalid one with an {@link InvalidSyncPropertyException}. */
    public void setMaxAge(@Nullable Duration maxAge) {
        if (maxAge != null
                && (maxAge.compareTo(Duration.ofSeconds(1)) < 0 || maxAge.compareTo(Duration.ofDays(30)) > 0)) {
            throw new InvalidSyncPropertyException("sync.streams.max-age", maxAge, "must be from 1s to 30d");
        }
        this.maxAge = maxAge;
    }

    /** Returns whether the converters or codecs write the values, or {@code null} if that is not set. */
    public @Nullable Boolean getUseConverters() {
        return useConverters;
    }

    /** Sets whether the converters or codecs write the values. */
    public void setUseConverters(@Nullable Boolean useConverters) {
        this.useConverters = useConverters;
    }
}
