package com.example.released;

import static com.example.released.Transcript.await;
import static com.example.released.Transcript.onOtherNode;
import static com.example.released.Transcript.print;
import static com.example.released.Transcript.printOutcome;
import static com.example.released.Transcript.run;
import static com.example.released.Transcript.text;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.SyncListener;
import io.lettuce.core.AclSetuserArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.protocol.CommandType;
import java.util.Locale;

/** Connects as a Redis user whose ACL lists the single commands that 0.3.0 needs. */
@Program(releases = "0.3.0")
public class ListedCommands {

    private static final Topic<String> MOTTO = Topic.of("motto", String.class);
    private static final String COMMANDS = "ping info time eval evalsha script subscribe unsubscribe publish pubsub"
            + " exists type unlink rename pexpire get set strlen hget hmget hset hdel xadd xlen xrange xrevrange xtrim"
            + " zadd zrem zcard zscore zrange zrangebyscore zrangebylex zrevrangebylex";

    private final SyncService sync;

    ListedCommands(SyncService sync) {
        this.sync = sync;
    }

    public static void main(String[] arguments) {
        String url = System.getProperty("spring.data.redis.url");
        AclSetuserArgs user =
                AclSetuserArgs.Builder.on().addPassword("secret").allKeys().allChannels();
        for (String command : COMMANDS.toUpperCase(Locale.ROOT).split(" ", -1)) {
            user.addCommand(CommandType.valueOf(command));
        }
        try (RedisClient client = RedisClient.create(url)) {
            client.connect().sync().aclSetuser("shop", user);
        }
        onOtherNode(other -> other.send(MOTTO, "go"));
        run(
                ListedCommands.class,
                ListedCommands::update,
                "--spring.data.redis.url=" + url.replace("//", "//shop:secret@"));
    }

    @SyncListener(topic = "motto")
    void changed(String motto) {
        print("listener", motto);
    }

    private void update() {
        try (DistributedSync<String> motto = sync.sync(MOTTO)) {
            print("view", motto.get());
            for (int i = 0; i < 3; i++) {
                print("update", text(sync.optimisticUpdate(MOTTO, value -> value + "!")));
            }
        }
        await("go!!!", "listener");
        printOutcome("stored", () -> text(sync.fetchLatest(MOTTO).orElseThrow()));
    }
}
