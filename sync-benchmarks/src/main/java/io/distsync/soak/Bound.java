package io.distsync.soak;

import java.util.Locale;

/**
 * A resource's use after the warm-up and at the end of the run, with its limit.
 *
 * @param rule explains how the limit is derived
 */
record Bound(String resource, double first, double last, double limit, String rule) {

    boolean holds() {
        return last <= limit;
    }

    String row() {
        return String.format(
                Locale.ROOT,
                "| %s | %s | %s | %s (%s) | %s |",
                resource,
                number(first),
                number(last),
                number(limit),
                rule,
                holds() ? "met" : "**exceeded**");
    }

    private static String number(double value) {
        return value == Math.rint(value)
                ? String.format(Locale.ROOT, "%,d", (long) value)
                : String.format(Locale.ROOT, "%.1f", value);
    }
}
