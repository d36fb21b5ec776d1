package io.distsync.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Store;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.ServerTest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A test base in which a node stores data and is killed, before a node of another release first connects.
 *
 * @param <K> the description of the stored data
 */
@ServerTest
@ParameterizedClass(name = "{0}")
@MethodSource("successions")
@TestInstance(Lifecycle.PER_CLASS)
abstract class KilledWriter<K> {

    private final Store.Kind mode;

    @Parameter
    Succession succession;

    Store servers;
    Processes processes;
    K killed;

    /** The node that continues with the data. */
    Node node;

    KilledWriter(Store.Kind mode) {
        this.mode = mode;
    }

    abstract List<Succession> successions();

    abstract K storeData(Release release, Node writer);

    @BeforeParameterizedClassInvocation
    void start() {
        servers = mode.start(Durability.NONE);
        processes = new Processes();
        Node writer = NodeProcess.connect(processes, succession.writer(), servers.arguments());
        killed = storeData(succession.writer(), writer);
        processes.kill(writer.pid());
        node = NodeProcess.connect(processes, succession.reader(), servers.arguments());
    }

    @AfterEach
    void nodeCouldReadEverything() {
        assertThat(node.unreadable()).isEmpty();
    }

    @AfterParameterizedClassInvocation
    void stop() {
        processes.close();
        servers.close();
    }
}
