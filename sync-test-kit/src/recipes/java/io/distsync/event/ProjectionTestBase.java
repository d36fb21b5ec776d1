package io.distsync.event;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.event.Accounts.Event;
import io.distsync.event.ProjectionStatus.State;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.AutoClose;

/** Runs a projection that adds up amounts, with each kind of read model. */
abstract class ProjectionTestBase extends EventTestBase {

    static final long POISON = 1_000;

    enum Kind {
        MEMORY,
        MAP,
        SQL
    }

    @AutoClose
    final SumDatabase database = new SumDatabase();

    volatile boolean repaired;

    record Model(ReadModel<Event> contents, LongSupplier sum) {}

    record Running(Projection projection, Model model) {

        long sum() {
            return model.sum().getAsLong();
        }

        long sumAt(Version position) {
            assertThat(projection.whenProcessed(position)).succeedsWithin(BOUND);
            return sum();
        }

        ProjectionStatus when(Predicate<ProjectionStatus> condition) {
            return eventually().until(projection::status, condition);
        }

        ProjectionStatus when(State state) {
            return when(status -> status.state() == state);
        }
    }

    Model model(Node node, Kind kind, ToLongFunction<Event> value) {
        return switch (kind) {
            case MEMORY -> {
                MemoryReadModel<Event, Long> memory =
                        MemoryReadModel.of(() -> 0L, (sum, event) -> sum + value.applyAsLong(event.data()));
                yield new Model(memory, memory::state);
            }
            case MAP -> {
                MapReadModel<Event, Long> map = Accounts.sum(node.service(), nodes.unique("sum"), value);
                yield new Model(map, () -> map.get(Accounts.SUM).orElse(0L));
            }
            case SQL -> new Model(database.readModel(value), database::sum);
        };
    }

    /** Starts a projection that fails at {@link #POISON} until it is {@link #repaired}. */
    Running start(Node node, Kind kind, FailurePolicy policy) {
        return start(node, kind, policy, event -> {
            if (event.amount() == POISON && !repaired) {
                throw new ArithmeticException("poison");
            }
            return event.amount();
        });
    }

    Running start(Node node, Kind kind, FailurePolicy policy, ToLongFunction<Event> value) {
        Model model = model(node, kind, value);
        return new Running(
                node.store
                        .projection("sum", model.contents(), policy, Duration.ZERO)
                        .start(node.elections),
                model);
    }
}
