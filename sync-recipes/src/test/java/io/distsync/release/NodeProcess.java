package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Processes.Report;
import io.distsync.backend.faults.Release;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Sends the calls of a {@link Node} to the process that runs it. */
final class NodeProcess implements InvocationHandler {

    private final Processes processes;
    private final Release release;
    private final long pid;
    private final AtomicLong commands = new AtomicLong();

    private NodeProcess(Processes processes, Release release, long pid) {
        this.processes = processes;
        this.release = release;
        this.pid = pid;
    }

    /** Starts a process on a release. The first call on the returned node waits until the process is ready. */
    static Node launch(Processes processes, Release release, List<String> servers) {
        List<String> arguments = new ArrayList<>(List.of(release.name()));
        arguments.addAll(servers);
        long pid = processes.launch(ReleasedNode.class, release.classPath(), arguments);
        return (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(), new Class<?>[] {Node.class}, new NodeProcess(processes, release, pid));
    }

    /** Starts a process, checks its release, and waits until it has reached the store. */
    static Node connect(Processes processes, Release release, List<String> servers) {
        Node node = launch(processes, release, servers);
        assertThat(node.libraries(SyncService.class.getName()))
                .singleElement()
                .asString()
                .contains(release.location(Release.Library.CORE).toString());
        eventually().untilAsserted(() -> node.head("probe"));
        return node;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) {
        if (method.getDeclaringClass() == Object.class) {
            return "node of " + release; // for failure messages
        }
        Command command = Command.of(commands.incrementAndGet(), method, arguments);
        processes.write(pid, Command.write(command));
        Report response = processes.await(pid, String.valueOf(command.id()), BOUND);
        if (response.event().equals(ReleasedNode.FAILURE)) {
            throw new AssertionError(method.getName() + " failed on the node of " + release + ": "
                    + Command.read(response.detail(), String.class));
        }
        return Command.read(response.detail(), method.getGenericReturnType());
    }
}
