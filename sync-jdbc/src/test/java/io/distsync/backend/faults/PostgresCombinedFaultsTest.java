package io.distsync.backend.faults;

import static io.distsync.backend.faults.PostgresFaultsTest.COMMIT_TEXT;
import static io.distsync.backend.faults.PostgresFaultsTest.NO_LOSS;
import static io.distsync.backend.faults.PostgresFaultsTest.postgres;

import io.distsync.backend.faults.FaultRun.Settings;
import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.tier.ServerTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The short fault run on PostgreSQL that CI performs for each change. */
@ServerTest
class PostgresCombinedFaultsTest extends PostgresFaultTestBase {

    @Test
    @DisplayName("faults that lose no data occur in random order")
    void combinedFaults() throws Exception {
        runScenario(Settings.DEFAULT, NO_LOSS, (run, random) -> {
            PostgresStore store = postgres(run);
            List<Consumer<FaultProxy>> faults = new ArrayList<>();
            faults.add(proxy -> store.crashSession());
            faults.add(proxy -> {
                store.kill();
                store.start();
            });
            for (int i = 0; i < 3; i++) {
                faults.add(FaultProxy::cut);
                faults.add(proxy -> proxy.loseRequests(2));
                faults.add(proxy -> store.signal("pg_terminate_backend", "true"));
                faults.add(proxy -> {
                    int before = faults(run);
                    proxy.loseRepliesTo(COMMIT_TEXT, 2);
                    awaitFaults(run, before + 2);
                });
            }
            Collections.shuffle(faults, random);
            for (Consumer<FaultProxy> fault : faults) {
                fault.accept(randomNode(run, random).proxy());
                run.awaitAcknowledged(10);
            }
        });
    }
}
