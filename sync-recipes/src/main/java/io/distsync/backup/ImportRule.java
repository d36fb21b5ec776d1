package io.distsync.backup;

import io.distsync.backend.Check;
import io.distsync.backend.Entry;
import io.distsync.backend.Payload;
import io.distsync.error.RejectedException;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.inventory.CounterGuard;
import io.distsync.version.Version;
import java.util.Locale;

/** Decides which saved entries an import writes. Any whole number may be a counter, so no rule lowers one. */
enum ImportRule {
    ADD_MISSING(
            "Entries that the topic lacks return, even those that were deleted on purpose. Existing entries stay as they are."),
    RAISE_COUNTERS(
            "Entries that the topic lacks return, and whole numbers below their saved value rise to it. Other entries stay as they are."),
    OVERWRITE(
            "Every entry of the backup returns to its saved value, and its present value is lost. Entries that the backup lacks stay."),
    FORCE_OVERWRITE("The saved values replace whatever is there, including updates that you have not seen."
            + " A counter is never lowered, but numbers inside a value go back with it.");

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
        Payload saved = difference.saved().entry().payload();
        int rise = CounterGuard.rise(stored, saved);
        if (this == ADD_MISSING || this == RAISE_COUNTERS) {
            return this == RAISE_COUNTERS && rise > 0;
        }
        if (this == OVERWRITE ? rise < 0 : CounterGuard.wouldLoseCount(stored, saved)) {
            throw new RejectedException(
                    nameOf(stored.key())
                            + " may be a counter, and the backup would lower it; use raise-counters, or edit or delete the entry first");
        }
        if (this == OVERWRITE && stored.version().isNewerThan(seen)) {
            throw new RejectedException(nameOf(stored.key())
                    + " has changed since the offer; read the resource again, or use force-overwrite");
        }
        return true;
    }

    /** Returns the condition under which a selected entry is written. */
    Check check(CheckedWrites.Difference difference) {
        return this == FORCE_OVERWRITE
                ? CounterGuard.forcedCheck(
                        difference.key(),
                        difference.stored(),
                        difference.saved().entry().payload())
                : difference.unchanged();
    }

    static String nameOf(String key) {
        return key.isEmpty() ? "the state" : "the entry '" + Text.quote(key) + "'";
    }
}
