package io.distsync.internal.recipe.inventory;

import io.distsync.backend.Check;
import io.distsync.backend.FenceListing;
import io.distsync.backend.StoreSnapshot;
import io.distsync.backend.TopicOptions;
import io.distsync.internal.concurrent.Randomness;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A fence that nodes raise while they use the store. A store that has lost nothing never lowers a fence, and raising one creates no
 * change that a subscriber or a Kafka consumer would receive.
 *
 * @param name a random name, so the witness that another node creates after a loss cannot pass for this one
 */
record Witness(String name, long count) {

    static Witness create() {
        return new Witness(Randomness.uuid().toString(), 0);
    }

    /** Reads all witnesses. There are several only if nodes have created them at the same time. */
    static List<Witness> readAll(StoreAccess store) {
        return readPages(cursor -> store.await(store.admin().listFences(Loss.TOPIC, cursor, Limits.MAX_PAGE)));
    }

    static List<Witness> readAll(StoreSnapshot snapshot) {
        return readPages(cursor -> snapshot.listFences(Loss.TOPIC, cursor, Limits.MAX_PAGE));
    }

    private static List<Witness> readPages(Function<@Nullable String, FenceListing> pages) {
        List<Witness> all = new ArrayList<>();
        String cursor = null;
        do {
            FenceListing page = pages.apply(cursor);
            page.tokens().forEach((name, token) -> all.add(new Witness(name, token.revision())));
            cursor = page.next();
        } while (cursor != null);
        return all;
    }

    /** Returns the evidence of a loss, if the store no longer has this witness. */
    Optional<String> missingFrom(List<Witness> stored) {
        Optional<Witness> same =
                stored.stream().filter(each -> each.name.equals(name)).findAny();
        return same.isEmpty()
                ? Optional.of("it was emptied or replaced")
                : same.filter(each -> each.count < count).map(each -> "it has returned to an earlier state");
    }

    /** A conflict means that another node has raised the fence further. */
    Witness raise(StoreAccess store, Version head) {
        Check fence = Check.fence(name, new Version(1, count + 1, 0));
        store.commit(Loss.TOPIC, head, TopicOptions.defaults(), List.of(fence), List.of());
        return new Witness(name, count + 1);
    }
}
