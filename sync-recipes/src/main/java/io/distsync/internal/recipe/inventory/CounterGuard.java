package io.distsync.internal.recipe.inventory;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.distsync.backend.Check;
import io.distsync.backend.Entry;
import io.distsync.backend.Payload;
import java.math.BigInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Keeps an earlier value from lowering a counter. The store does not mark counters, so any whole number may be one. */
public final class CounterGuard {

    private static final Pattern INTEGER = Pattern.compile("-?\\d{1,100}");

    private CounterGuard() {}

    /** Returns the sign of the step from the stored value to the earlier one, or 0 unless both are whole numbers. */
    public static int rise(Entry stored, Payload earlier) {
        BigInteger from = numberOf(stored.payload());
        BigInteger to = numberOf(earlier);
        return from == null || to == null ? 0 : to.compareTo(from);
    }

    /** Returns whether the earlier value would replace a whole number with a lower one, or with another kind of value. */
    public static boolean wouldLoseCount(Entry stored, Payload earlier) {
        return numberOf(stored.payload()) != null && (numberOf(earlier) == null || rise(stored, earlier) < 0);
    }

    /**
     * Returns the check of a forced write. A busy writer would always win against a check of the version, so only a whole number
     * and an absent entry have one. The store rejects an addition to any other entry.
     */
    public static Check forcedCheck(String key, @Nullable Entry stored, Payload earlier) {
        if (stored == null) {
            return Check.absent(key);
        }
        return numberOf(stored.payload()) == null && numberOf(earlier) == null
                ? Check.exists(key)
                : Check.versionIs(key, stored.version());
    }

    private static @Nullable BigInteger numberOf(Payload payload) {
        byte[] bytes = StoredValues.bytesOf(payload);
        String text = bytes == null ? "" : new String(bytes, US_ASCII);
        return INTEGER.matcher(text).matches() ? new BigInteger(text) : null;
    }
}
