package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.redis.RespClient;
import io.distsync.testsupport.tier.FullBuildTest;
import io.lettuce.core.RedisURI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Runs the runbook's diagnostic commands against a real Redis. The commands of a procedure are indented below its steps,
 * and {@code OperationsTest} runs them.
 */
@FullBuildTest
class RunbookCommandsTest {

    private static final Pattern BLOCK = Pattern.compile("^```bash\\R(.*?)^```", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

    @Test
    void redisAcceptsEveryCommand() throws Exception {
        try (RedisServer redis = RedisServer.start(Durability.NONE);
                RespClient cli = new RespClient(redis.port());
                RedisSyncBackend backend = backend(redis);
                SyncService service = SyncService.using(backend);
                SyncLocks locks =
                        SyncLocks.builder(service).owner("shop@host:1").build()) {
            List<String> commands = commands();
            assertThat(commands).hasSizeGreaterThan(10);
            List<String> failed = new ArrayList<>();
            for (String command : commands) {
                service.send(AppState.class, new AppState(1, "one"));
                LockGrant grant = locks.tryLock("order:42", BOUND).orElseThrow();
                try {
                    cli.call(words(command));
                } catch (RespClient.RedisError e) {
                    if (!command.equals("CLUSTER INFO")) { // the test server is standalone
                        failed.add(command + ": " + e.getMessage());
                    }
                }
                grant.close();
            }
            assertThat(failed).isEmpty();
        }
    }

    private static RedisSyncBackend backend(RedisServer redis) {
        return RedisSyncBackend.builder(RedisURI.create("127.0.0.1", redis.port()))
                .prefix("shop:")
                .build();
    }

    private static List<String> commands() {
        return BLOCK.matcher(OperatorDocumentsTest.runbook())
                .results()
                .flatMap(block -> block.group(1).lines())
                .filter(line -> line.startsWith("redis-cli "))
                .map(line -> line.substring("redis-cli ".length()))
                .toList();
    }

    private static String[] words(String command) {
        List<String> words = WORD.matcher(command)
                .results()
                .map(word -> Stream.of(word.group(1), word.group(2))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElseThrow())
                .toList();
        return words.get(0).equals("--scan")
                ? new String[] {"SCAN", "0", "MATCH", words.get(2)} // one iteration of redis-cli --scan
                : words.toArray(String[]::new);
    }
}
