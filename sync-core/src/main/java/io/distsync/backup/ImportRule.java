package io.distsync.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.distsync.backend.Entry;
import io.distsync.error.RejectedException;
import io.distsync.internal.message.Text;
import io.distsync.version.Version;
import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.Pattern;

/** Decides which saved entries an import writes. Any whole number may be a counter, so no rule lowers one. */
enum ImportRule {
    ADD_MISSING(
            "Entries that the topic lacks return, even those that were deleted on purpose. Existing entries stay as they are."),
    RAISE_COUNTERS(
            "Entries that the topic lacks return, and whole numbers below their saved value rise to it. Other entries stay as they are."),
    OVERWRITE(
            "Every entry of the backup returns to its saved value, and its present value is lost. Entries that the backup lacks stay.");

    private static final Pattern INTEGER = Pattern.compile("-?\\d{1,100}");

    private final String warning;

    ImportRule(String warning) {
        this.warning = warning;
    }

    String verb() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String warning() {
        return warning + " A counter may have handed out higher numbers since the backup.";
    }

    /**
     * Returns whether to write the saved entry.
     *
     * @param seen the head of the topic that the operator saw
     * @throws RejectedException if the rule demands a write that is not allowed
     */
    boolean selects(CheckedWrites.Difference difference, Version seen) {
        Entry stored = difference.stored();
        if (stored == null) {
            return true;
        }
        int rise = rise(stored, difference.saved().entry());
        if (this != OVERWRITE) {
            return this == RAISE_COUNTERS && rise > 0;
        }
        if (rise < 0) {
            throw new RejectedException(
                    nameOf(stored.key())
                            + " may be a counter, and the backup would lower it; use raise-counters, or edit or delete the entry first");
        }
        if (stored.version().isNewerThan(seen)) {
            throw new RejectedException(nameOf(stored.key()) + " has changed since the offer; read the resource again");
        }
        return true;
    }

    /** Returns 0 unless both values are whole numbers. */
    private static int rise(Entry stored, Entry saved) {
        String from = new String(stored.payload().bytes(), US_ASCII);
        String to = new String(saved.payload().bytes(), US_ASCII);
        return INTEGER.matcher(from).matches() && INTEGER.matcher(to).matches()
                ? new BigInteger(to).compareTo(new BigInteger(from))
                : 0;
    }

    static String nameOf(String key) {
        return key.isEmpty() ? "the state" : "the entry '" + Text.quote(key) + "'";
    }
}
