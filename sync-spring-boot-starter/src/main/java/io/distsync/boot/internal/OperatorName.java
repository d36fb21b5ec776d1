package io.distsync.boot.internal;

import java.security.Principal;
import org.jspecify.annotations.Nullable;

/** Names the sender of a request in the audit trail. */
public final class OperatorName {

    private OperatorName() {}

    /** Returns the name of the authenticated user, or else the name that the request claims, marked as such. */
    public static String of(@Nullable Principal user, @Nullable String claimed) {
        if (user != null) {
            return user.getName();
        }
        return claimed == null || claimed.isBlank() ? "anonymous" : claimed + " (not authenticated)";
    }
}
