package io.distsync.registry;

/**
 * The health of an instance, derived from its checks.
 *
 * @param up whether the instance counts as healthy
 * @param contradictions the number of consecutive checks that contradicted {@code up}
 */
record Health(boolean up, int contradictions) {

    /** Returns the initial state: down, but one successful check is enough to mark the instance up. */
    static Health unknown(HealthCheckOptions options) {
        return new Health(false, options.healthyThreshold() - 1);
    }

    Health after(boolean success, HealthCheckOptions options) {
        if (success == up) {
            return new Health(up, 0);
        }
        int needed = up ? options.unhealthyThreshold() : options.healthyThreshold();
        return contradictions + 1 >= needed ? new Health(success, 0) : new Health(up, contradictions + 1);
    }
}
