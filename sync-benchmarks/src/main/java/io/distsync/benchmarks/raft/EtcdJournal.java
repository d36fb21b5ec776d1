package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.event.ItemAdded;
import io.distsync.benchmarks.event.Journal;
import io.distsync.benchmarks.raft.EtcdClient.Message;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.json.JsonMapper;

/** Puts each event under a new key. The client numbers the keys, so it supports only one node. */
record EtcdJournal(EtcdClient client, AtomicLong appended) implements Journal {

    @Override
    public void append(String stream, ItemAdded event) {
        Message put = Message.EMPTY
                .with(1, stream + "/" + appended.incrementAndGet())
                .with(2, JsonMapper.shared().writeValueAsString(event));
        var unused = client.call(EtcdClient.PUT, put);
    }

    @Override
    public long length(String stream) {
        return client.countBelow(stream);
    }
}
