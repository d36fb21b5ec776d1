package io.distsync.benchmarks.state;

import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.ChildProcess;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.testsupport.net.Ports;
import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;

/**
 * Keeps each state in a znode, updates it with a version check and observes it through a {@code CuratorCache}. One
 * ZooKeeper server runs in a child JVM. Like Redis in these comparisons, it does not wait for the disk.
 */
final class CuratorStore implements Store {

    private static final List<String> OPTIONS = List.of("-Xmx512m", "-Dzookeeper.forceSync=no");
    private static final int TICK_MILLIS = 2_000;
    private static final int MAX_CLIENTS = 100;

    private final Fixture fixture;
    private final int port = Ports.free();

    CuratorStore(Fixture fixture) {
        this.fixture = fixture;
        String directory = fixture.directory().toString();
        fixture.own(new ChildProcess(OPTIONS, CuratorStore.class, Integer.toString(port), directory))
                .call("ready");
    }

    /** Runs the server in the child JVM. The arguments are its port and its directory. */
    public static void main(String[] arguments) {
        ChildProcess.serve(() -> {
            InetSocketAddress address =
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[0]));
            File directory = new File(arguments[1]);
            ServerCnxnFactory.createFactory(address, MAX_CLIENTS)
                    .startup(new ZooKeeperServer(directory, directory, TICK_MILLIS));
            return command -> true;
        });
    }

    @Override
    public Node connect() {
        CuratorFramework curator =
                fixture.own(CuratorFrameworkFactory.newClient("127.0.0.1:" + port, new RetryOneTime(100)));
        curator.start();
        return topic -> {
            String path = "/" + topic;
            if (Checks.unchecked(() -> curator.checkExists().forPath(path) == null)) {
                Checks.unchecked(() -> curator.create().forPath(path, encode(new AppState())));
            }
            return new State(fixture, curator, path);
        };
    }

    private static byte[] encode(AppState state) {
        return state.toJson().getBytes(StandardCharsets.UTF_8);
    }

    private static AppState decode(byte[] data) {
        return AppState.parse(new String(data, StandardCharsets.UTF_8));
    }

    private record State(Fixture fixture, CuratorFramework curator, String path) implements SharedState {

        @Override
        public void increment() {
            boolean updated;
            do {
                updated = Checks.unchecked(this::tryIncrement);
            } while (!updated);
        }

        private boolean tryIncrement() throws Exception {
            Stat stat = new Stat();
            AppState current = decode(curator.getData().storingStatIn(stat).forPath(path));
            try {
                curator.setData().withVersion(stat.getVersion()).forPath(path, encode(current.incremented()));
                return true;
            } catch (KeeperException.BadVersionException e) {
                return false;
            }
        }

        @Override
        public long fetch() {
            return decode(Checks.unchecked(() -> curator.getData().forPath(path)))
                    .counter();
        }

        @Override
        public void listen(List<LongConsumer> listeners) {
            AtomicBoolean filled = new AtomicBoolean();
            CuratorCache cache = fixture.own(CuratorCache.build(curator, path, CuratorCache.Options.SINGLE_NODE_CACHE));
            cache.listenable()
                    .addListener(CuratorCacheListener.builder()
                            .forInitialized(() -> filled.set(true))
                            .forChanges((before, after) -> SharedState.deliver(decode(after.getData()), listeners))
                            .build());
            cache.start();
            Checks.eventually("the cache is filled", filled::get);
        }
    }
}
