package io.distsync.internal.recipe;

import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;

/**
 * The base of the public builders of recipes.
 *
 * @param <B> the type of the builder itself
 */
public abstract class RecipeBuilder<B extends RecipeBuilder<B>> {

    protected final RecipeRuntime.Builder runtime;

    protected RecipeBuilder(RecipeRuntime.Builder runtime) {
        this.runtime = runtime;
    }

    /** Sets the monotonic clock that measures leases, delays and ages. The default is the system clock. */
    public B time(TimeSource value) {
        runtime.time(value);
        return self();
    }

    /** Sets the scheduler for timers, which the caller must close. The default is a dedicated thread. */
    public B scheduler(Scheduler value) {
        runtime.scheduler(value);
        return self();
    }

    @SuppressWarnings("unchecked") // each builder passes its own type
    private B self() {
        return (B) this;
    }
}
