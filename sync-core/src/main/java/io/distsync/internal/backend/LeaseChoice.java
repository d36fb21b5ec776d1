package io.distsync.internal.backend;

import io.distsync.backend.LeaseRule;
import io.distsync.backend.Payload;
import io.distsync.version.Limits;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The lease rules of a write: one for an absent entry, and one for an existing entry. */
public record LeaseChoice(LeaseRule onCreate, LeaseRule onReplace) {

    public static final LeaseChoice KEEP = always(LeaseRule.keep());
    public static final LeaseChoice NONE = always(LeaseRule.none());

    /** Returns the choice that applies the rule to every entry. */
    public static LeaseChoice always(LeaseRule rule) {
        return new LeaseChoice(rule, rule);
    }

    /** Returns the fixed lease of a time to live. Its id names the duration, so a renewal of that id succeeds only for the same duration. */
    public static LeaseRule.Set timeToLive(Duration ttl) {
        long millis = Limits.checkLease(ttl);
        return new LeaseRule.Set("sync.fixed:" + millis + "ms", millis);
    }

    /** Returns the id for a lease that continues with its remaining time, which an id of {@link #timeToLive} would misstate. */
    public static String idOfRemainder(String id) {
        return id.matches("sync\\.fixed:\\d+ms") ? id + "-remainder" : id;
    }

    /** Returns whether the write must know if the entry exists. */
    public boolean dependsOnEntry() {
        return !onCreate.equals(onReplace);
    }

    /** Returns the rule for an entry with this payload, which is {@code null} if the entry is absent. */
    public LeaseRule ruleFor(@Nullable Payload stored) {
        return stored == null ? onCreate : onReplace;
    }
}
