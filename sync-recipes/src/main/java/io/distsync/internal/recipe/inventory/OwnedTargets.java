package io.distsync.internal.recipe.inventory;

import io.distsync.admin.Action;
import java.util.Optional;

/** A kind whose actions name their targets by generated keys and tokens. The audit trail adds the owner behind them. */
public interface OwnedTargets {

    /**
     * Reads the owner of the target, unless the target is gone or no longer has the expected token.
     *
     * @throws IllegalArgumentException if the action is malformed
     */
    Optional<String> ownerOf(Action action);
}
