package io.distsync.internal.recipe;

import io.distsync.internal.service.RecipeMap;
import io.distsync.version.Version;
import org.jspecify.annotations.Nullable;

/** The access of transactions to the run of a job, without a public method in that run. */
public interface FinishableRun {

    /**
     * A transaction finishes the run by raising this fence of the map's topic to the value.
     *
     * @param unfinished if the attempt has tried to finish before, a value that the fence exceeds only if that has committed
     */
    record Finish(String fence, Version value, @Nullable Version unfinished) {}

    /** Returns the map of the jobs. */
    RecipeMap<?> map();

    /**
     * Makes the outcome of the run depend on the fence.
     *
     * @throws io.distsync.error.NotAppliedException if the run is no longer valid
     */
    Finish prepareFinish();
}
