package io.distsync.modes;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.lettuce.core.RedisURI;
import java.nio.file.Path;
import java.time.Duration;

/** A process that writes a {@link Shop} with the release on its class path. */
public final class ReleasedShop {

    private ReleasedShop() {}

    /** Arguments: a Redis URI, or the directory of a Raft member. */
    public static void main(String[] arguments) {
        try (SyncBackend backend = arguments[0].startsWith("redis:")
                        ? RedisSyncBackend.builder(RedisURI.create(arguments[0]))
                                .prefix("shop:")
                                .build()
                        : RaftSyncBackend.builder(Path.of(arguments[0]))
                                .name("a")
                                .build();
                SyncService service = SyncService.builder(backend)
                        .timeout(Duration.ofMinutes(1))
                        .build();
                Shop shop = new Shop(service)) {
            shop.write();
        }
        System.out.println("Written by " + SyncService.class.getResource("SyncService.class"));
        System.exit(0);
    }
}
