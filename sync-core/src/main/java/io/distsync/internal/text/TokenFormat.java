package io.distsync.internal.text;

import io.distsync.version.Version;
import java.util.HexFormat;

/**
 * The one notation of a fencing token, for the packages that know a token only as a {@link Version}. Applications store
 * and parse this text, so it must not change.
 */
public final class TokenFormat {

    private TokenFormat() {}

    /** Returns the epoch and the revision with 16 hexadecimal digits each, joined by a hyphen. */
    public static String format(Version token) {
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(token.epoch()) + "-" + hex.toHexDigits(token.revision());
    }
}
