package io.distsync.boot.internal.load;

import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.LoadProgress;
import io.distsync.internal.service.RecipeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A listener method or a view on the way to its first contents.
 *
 * @param name the name for log messages
 * @param view the load from the store
 * @param progress the delivery to the listener, or else the load itself
 */
public record AwaitedLoad(String name, FirstLoad view, LoadProgress progress) {

    /** A singleton bean that owns listeners or views. */
    public interface Source {

        /** Returns the loads of the listeners and views that are open now. Does not block. */
        Stream<AwaitedLoad> awaitedLoads();
    }

    /** Returns the loads of a source, a view, or the views of a map. Any other object has none. */
    public static Stream<AwaitedLoad> of(@Nullable Object bean) {
        if (bean instanceof Source source) {
            return source.awaitedLoads();
        }
        if (bean instanceof FirstLoad.Owner view) {
            return Stream.of(view.firstLoad())
                    .filter(load -> load.isAwaited() || load.isDone())
                    .map(AwaitedLoad::ofView);
        }
        return bean instanceof RecipeMap<?> map ? map.firstLoads().stream().map(AwaitedLoad::ofView) : Stream.empty();
    }

    static AwaitedLoad ofView(FirstLoad load) {
        return new AwaitedLoad("the view of " + load.describe(), load, load);
    }

    boolean isRefused() {
        return view.refusal() != null;
    }

    String describe() {
        if (isRefused()) {
            return name + " (refused as too large)";
        }
        long loaded = view.steps();
        return view.isLoaded()
                ? name + " (" + loaded + " entries loaded, " + (progress.steps() - loaded) + " calls finished)"
                : name + " (" + loaded + " entries loaded so far)";
    }
}
