package io.distsync.internal.backend;

import io.distsync.backend.LeaseRule;
import io.distsync.backend.Payload;
import org.jspecify.annotations.Nullable;

/** The lease rules of a write: one for an absent entry, and one for an existing entry. */
public record LeaseChoice(LeaseRule onCreate, LeaseRule onReplace) {

    public static final LeaseChoice KEEP = always(LeaseRule.keep());
    public static final LeaseChoice NONE = always(LeaseRule.none());

    /** Returns the choice that applies the rule to every entry. */
    public static LeaseChoice always(LeaseRule rule) {
        return new LeaseChoice(rule, rule);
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
