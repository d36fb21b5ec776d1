package io.distsync.release;

import static io.distsync.backend.faults.Processes.report;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * A process that runs a node on the library release that is on its class path. It reads {@linkplain Command commands}
 * from standard input and writes a response to each on standard output.
 *
 * <p>This class and the classes that it uses are compiled against the current library but run on older releases. They
 * must use only the API of the oldest release that has the recipe.
 */
public final class ReleasedNode implements ProcessCommands {

    static final String RESPONSE = "RESPONSE";
    static final String FAILURE = "FAILURE";

    /** Matches the ids of the log events that report unreadable data. */
    private static final Pattern UNREADABLE = Pattern.compile("event.action=.*(foreign|undecodable)");

    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final SyncBackend backend;
    private final SyncService service;

    private ReleasedNode(List<String> servers) {
        logged.start();
        ((Logger) LoggerFactory.getLogger("io.distsync")).addAppender(logged);
        backend = Backends.open(servers);
        service = SyncService.using(backend);
    }

    /**
     * Executes commands until standard input ends.
     *
     * @param arguments the owner name for recipes, followed by the {@linkplain Backends#open servers}
     */
    public static void main(String[] arguments) throws IOException {
        String owner = arguments[0];
        List<String> servers = List.of(arguments).subList(1, arguments.length);
        ReleasedNode process = new ReleasedNode(servers);
        SyncBackend backend = process.backend;
        SyncService service = process.service;
        List<Object> parts = new ArrayList<>(
                List.of(process, new TopicNode(servers, backend, service), new RecipeNode(owner, service)));
        if (SyncService.class.getResource("event/EventStore.class") != null) { // 0.1.0 lacks these recipes
            parts.add(new EventNode(owner, service));
            parts.add(new ShardNode(owner, service));
            parts.add(new ConfigNode(owner, service));
            parts.add(new CacheNode(service));
        }
        if (SyncService.class.getResource("job/SyncJobs.class") != null) { // since 0.2.0
            parts.add(new WorkerNode(owner, backend, service));
        }
        if (SyncService.class.getResource("backend/Turns.class") != null) { // since 0.3.0
            parts.add(new TurnNode(backend));
            parts.add(new GroupNode(servers, backend));
            parts.add(new RecoveryNode(owner, backend, service));
        }
        try (BufferedReader commands =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII))) {
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                execute(Command.parse(line), parts);
            }
        }
        System.exit(0);
    }

    private static void execute(Command command, List<Object> parts) {
        try {
            report(RESPONSE, command.id(), Command.write(command.invokeOn(parts)));
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            StringWriter trace = new StringWriter();
            (e instanceof InvocationTargetException ? e.getCause() : e).printStackTrace(new PrintWriter(trace));
            report(FAILURE, command.id(), Command.write(trace.toString()));
        }
    }

    @Override
    public long pid() {
        return ProcessHandle.current().pid();
    }

    @Override
    public void closeBackend() {
        service.close();
        backend.close();
    }

    @Override
    public List<String> libraries(String type) {
        String name = type.replace('.', '/') + ".class";
        return SyncService.class
                .getClassLoader()
                .resources(name)
                .map(URL::toString)
                .toList();
    }

    @Override
    public List<String> unreadable() {
        synchronized (logged) { // the appender uses the same monitor
            List<String> lines = logged.list.stream()
                    .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
                    .map(event -> event.getKeyValuePairs() + " " + event.getFormattedMessage())
                    .filter(line -> UNREADABLE.matcher(line).find())
                    .toList();
            logged.list.clear();
            return lines;
        }
    }
}
