package io.distsync.soak;

import io.distsync.soak.Worker.Action;
import java.util.List;
import java.util.Random;

/** One node's use of a recipe, with its load and its checks. */
interface Recipe extends AutoCloseable {

    /** Returns the actions of one worker. */
    List<Action> actions(Random random, DeferredCloser closer);

    /** Checks the invariants that hold during load and faults. Another thread may close the node meanwhile. */
    default void checkUnderLoad() {}

    /** Checks the conditions that hold once load and faults have stopped. */
    void checkWhileIdle();

    @Override
    void close();
}
