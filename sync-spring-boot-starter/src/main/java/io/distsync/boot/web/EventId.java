package io.distsync.boot.web;

import io.distsync.version.Version;
import org.jspecify.annotations.Nullable;

/**
 * The id of an event, which describes what the browser has after it.
 *
 * @param position the end of the last commit that the browser has received or did not need
 * @param fingerprint see {@link Visibility#fingerprint}
 */
record EventId(Version position, long fingerprint) {

    /** Returns {@code null} for a missing or malformed id. */
    static @Nullable EventId parse(@Nullable String text) {
        int separator = text == null ? -1 : text.lastIndexOf('/');
        if (text == null || separator < 0) {
            return null;
        }
        try {
            return new EventId(
                    Version.of(text.substring(0, separator)),
                    Long.parseUnsignedLong(text.substring(separator + 1), 16));
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    @Override
    public String toString() {
        return position + "/" + Long.toHexString(fingerprint);
    }
}
