package io.distsync.event;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.election.SyncElections;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.version.Version;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RenameCheckTest {

    private static final String FORMER = ProjectionDefinition.handlerKey("mail");
    private static final String CREATED = ProjectionDefinition.handlerKey("letters");

    private final SyncService service = SyncService.local();
    private final SyncElections elections = SyncElections.using(service);
    private final EventStore<Accounts.Event> store =
            EventStore.builder(service, "accounts", Accounts.TYPES).build();
    private final SyncMap<ProjectionRecord> records = ProjectionRegistry.records(service, "accounts");
    private final EventHandler former =
            store.blockingHandler("mail", EventHandlerOptions.fromNow(), (event, token) -> {});
    private final Version checkpoint = Accounts.fill(store, "a", 2);
    private final Set<String> defined = new HashSet<>(Set.of(CREATED));

    @BeforeEach
    void runFormerHandler() {
        assertThat(former.start(elections).whenProcessed(checkpoint)).succeedsWithin(BOUND);
    }

    @AfterEach
    void close() {
        store.close();
        elections.close();
        service.close();
    }

    private RenameCheck newCheck() {
        Projection unrelated = store.projection("sum", MemoryReadModel.of(() -> 0L, (sum, event) -> sum));
        return new RenameCheck(unrelated.definition(), records, defined::contains);
    }

    /** Defines the new handler. Each call of the result performs a check, and returns the disagreements. */
    private Supplier<List<String>> create(EventHandlerOptions options) {
        store.blockingHandler("letters", options, (event, token) -> {});
        ProjectionRecord created = records.get(CREATED).orElseThrow().value();
        RenameCheck check = newCheck();
        return () -> {
            check.check(created, elections.inventory());
            return Disagreements.of(service.backend()).messages();
        };
    }

    @Test
    void repeatsAreReportedFromTheEndOfTheFormerHandlerUntilItsRemoval() {
        var check = create(EventHandlerOptions.fromBeginning());
        assertThat(check.get()).isEmpty();

        former.close();
        assertThat(check.get()).singleElement().asString().contains("'mail'", "handled twice");

        store.removeHandler("mail");
        assertThat(check.get()).isEmpty();
    }

    @Test
    void aHandlerThatClosesDuringItsCheckDoesNotReportItself() {
        ProjectionRecord created = records.get(FORMER).orElseThrow().value();
        RenameCheck check = newCheck();

        check.close();
        former.close();
        check.check(created, elections.inventory());

        assertThat(Disagreements.of(service.backend()).messages()).isEmpty();
    }

    @Test
    void aStartAtTheCheckpointIsNotReported() {
        former.close();

        assertThat(create(EventHandlerOptions.after(checkpoint)).get()).isEmpty();
    }

    @Test
    void anAdditionalHandlerIsNotReported() {
        former.close();
        defined.add(FORMER);

        assertThat(create(EventHandlerOptions.fromBeginning()).get()).isEmpty();
    }

    @Test
    void aStoppedHandlerOfAnotherApplicationIsNotReported() {
        former.close();
        records.update(FORMER, record -> record.withDeclaredIn("com.example.billing"));

        assertThat(create(EventHandlerOptions.fromBeginning()).get()).isEmpty();
    }
}
