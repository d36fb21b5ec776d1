package io.distsync.release;

import static io.distsync.backend.faults.Processes.report;

import io.distsync.LeaseOptions;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.error.SyncException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * A process that starts minimum holds of one hour with the same commit as the starter of the published releases. Each
 * line of input contains a request id and a lock name.
 */
public final class MinimumHoldNode {

    static final Duration PERIOD = Duration.ofHours(1);

    private static final String KEY = "at-least-for";

    private MinimumHoldNode() {}

    /** Serves requests on the {@linkplain Backends#open servers} in the arguments until the input ends. */
    public static void main(String[] arguments) throws IOException {
        try (SyncService service = SyncService.using(Backends.open(List.of(arguments)));
                BufferedReader requests =
                        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII))) {
            for (String line = requests.readLine(); line != null; line = requests.readLine()) {
                String[] words = line.split(" ", 2);
                report("BEGUN", words[0], begin(service, words[1]));
            }
        }
        System.exit(0);
    }

    private static Object begin(SyncService service, String lock) {
        Topic<String> topic = Topic.of("held:" + lock, String.class).withIdleExpiry(Duration.ofMinutes(1));
        try (SyncMap<String> map = service.map(topic)) {
            return map.commit(commit -> commit.expectAbsent(KEY).put(KEY, "", LeaseOptions.ttl(PERIOD)))
                    .isCommitted();
        } catch (SyncException e) {
            return e;
        }
    }
}
