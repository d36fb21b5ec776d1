package io.distsync.internal.recipe.node;

import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.StaleActionException;
import io.distsync.internal.recipe.inventory.Loss;
import io.distsync.internal.recipe.inventory.LossWatch;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The kind {@code losses}. It lists the store while a loss is unacknowledged. */
public final class LossInventory implements ResourceKind {

    private static final String ID = "store";
    private static final String ACKNOWLEDGE = "acknowledge-loss";

    private final Supplier<Optional<LossWatch>> watch;

    /** @param watch returns nothing if this node does not watch its store */
    public LossInventory(Supplier<Optional<LossWatch>> watch) {
        this.watch = watch;
    }

    @Override
    public String name() {
        return "losses";
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        return new ResourcePage(
                ID.contains(query.filter()) ? find(ID, query).stream().toList() : List.of(), null);
    }

    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        return watchOf(id).flatMap(each -> each.check()).map(LossInventory::describe);
    }

    private static Resource describe(Loss loss) {
        Resource.Offer offer = new Resource.Offer(
                ACKNOWLEDGE,
                "",
                loss.detected().toString(),
                "This recovers nothing. Backups succeed again, so a rotation may delete those that still have the lost data.");
        return new Resource(ID, ID, loss.details(), List.of(loss.problem()), List.of(offer));
    }

    @Override
    public void perform(Action action) {
        if (!action.name().equals(ACKNOWLEDGE)) {
            throw action.unknown();
        }
        if (!watchOf(action.id())
                .map(each -> each.acknowledge(action.expected()))
                .orElse(false)) {
            throw new StaleActionException(action, "the store has no unacknowledged loss of that time");
        }
    }

    private Optional<LossWatch> watchOf(String id) {
        return id.equals(ID) ? watch.get() : Optional.empty();
    }
}
