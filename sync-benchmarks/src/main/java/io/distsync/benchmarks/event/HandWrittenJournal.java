package io.distsync.benchmarks.event;

import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import tools.jackson.databind.json.JsonMapper;

/**
 * Numbers each event with {@code INCR} and stores it with {@code XADD}, on one shared Lettuce connection. It has neither
 * expectations nor a global order, and a retry stores an event twice.
 */
final class HandWrittenJournal implements Journal {

    enum Style {
        /** Two round trips. Concurrent appends can be stored out of order. */
        COMMANDS,
        /** One atomic round trip. */
        SCRIPT
    }

    private final JsonMapper json = JsonMapper.builder().build();
    private final Style style;
    private final RedisClient client;
    private final RedisCommands<String, String> redis;
    private final String script;

    HandWrittenJournal(String uri, Style style) {
        this.style = style;
        client = RedisClient.create(uri);
        redis = client.connect().sync();
        script = redis.scriptLoad(
                "return redis.call('XADD', KEYS[2], '*', 'number', redis.call('INCR', KEYS[1]), 'type', ARGV[1], 'data', ARGV[2])");
    }

    @Override
    public void append(String stream, ItemAdded event) {
        String data = json.writeValueAsString(event);
        String counter = stream + ":number";
        if (style == Style.SCRIPT) {
            redis.evalsha(script, ScriptOutputType.VALUE, new String[] {counter, stream}, "item-added", data);
        } else {
            redis.xadd(stream, "number", redis.incr(counter).toString(), "type", "item-added", "data", data);
        }
    }

    @Override
    public long length(String stream) {
        return redis.xlen(stream);
    }

    @Override
    public void close() {
        client.close();
    }
}
