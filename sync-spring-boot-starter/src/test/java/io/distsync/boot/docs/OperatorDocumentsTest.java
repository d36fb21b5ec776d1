package io.distsync.boot.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.autoconfigure.observation.SyncObservation;
import io.distsync.boot.internal.endpoint.SyncEndpoint;
import io.distsync.boot.internal.shard.SyncShardsProperties;
import io.distsync.event.SqlReadModel;
import io.distsync.testsupport.docs.DeclaredLogEvent;
import io.distsync.testsupport.docs.LogStatement;
import io.distsync.testsupport.docs.Repository;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;

/**
 * Checks that the documented meters, properties, log events, exceptions and Actuator fields exist. {@link
 * RunbookCommandsTest} checks the commands.
 */
class OperatorDocumentsTest {

    static final List<String> RUNBOOK = List.of(
            "docs/operations/runbook.md",
            "docs/operations/runbook-recipes.md",
            "docs/operations/postgresql.md",
            "docs/operations/redis.md",
            "docs/operations/raft.md");

    private static final Pattern BLOCK = Pattern.compile("^```\\w*\\R(.*?)^```", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern CODE = Pattern.compile("`([^`\\n]+)`");
    private static final Pattern NAME =
            Pattern.compile("(sync\\.[a-z][a-z._-]*[a-z])(?:\\{(\\w+)=(\\w+)}|=.*)?|(sync_\\w+)");

    /** Matches a log level and the event name that follows it. */
    private static final Pattern LOG_REFERENCE = Pattern.compile("\\b(ERROR|WARN|INFO):?\\s+`([^`]+)`");

    private static final Pattern FIELDS =
            Pattern.compile("\\b(?:[Hh]ealth|[Ee]ndpoint) (`[a-zA-Z.]+`(?:(?:,| and) `[a-zA-Z.]+`)*)");

    @Test
    void documentedSyncNamesExist() {
        Set<String> known = properties();
        Stream.of(SyncObservation.Key.values())
                .map(SyncObservation.Key::asString)
                .forEach(known::add);
        DeclaredLogEvent.all().stream().map(DeclaredLogEvent::id).forEach(known::add);
        String schema = Repository.files("sync-jdbc/src/main", ".sql").stream()
                .map(Repository::read)
                .collect(Collectors.joining("", SqlReadModel.SCHEMA, ""));
        Map<String, String> meters = meters();
        List<String> missing = new ArrayList<>();
        int[] seen = new int[1];
        for (var document : Repository.files("docs", ".md")) {
            // The steps of an upgrade also name what a release has removed.
            String text = Repository.read(document);
            String current = document.endsWith("upgrading-older-releases.md")
                    ? ""
                    : text.replaceAll("(?ms)^## Upgrading from .*?(?=^## )", "");
            for (String code : codeSpans(current)) {
                Matcher name = NAME.matcher(code);
                if (!name.matches() || code.startsWith("sync.test.")) {
                    continue;
                }
                seen[0]++;
                if (!(name.group(4) != null
                        ? Pattern.compile("(TABLE|FUNCTION|TYPE) " + name.group(4) + "\\b")
                                        .matcher(schema)
                                        .find()
                                || meters.values().stream().anyMatch(row -> row.contains("`" + name.group(4)))
                        : exists(name, known, meters))) {
                    missing.add(document.getFileName() + ": " + code);
                }
            }
        }
        assertThat(missing)
                .as("documented names that match no meter, table, function, property, observation or log event")
                .isEmpty();
        assertThat(seen[0]).isGreaterThan(100);
    }

    private static boolean exists(Matcher name, Set<String> known, Map<String, String> meters) {
        String row = meters.get(name.group(1));
        if (name.group(2) != null) {
            return row != null && row.contains("`" + name.group(2) + "`") && row.contains("`" + name.group(3) + "`");
        }
        return row != null
                || known.contains(name.group(1))
                || known.stream().anyMatch(it -> it.startsWith(name.group(1) + "."))
                || name.group(1).startsWith("sync.kafka.properties.") // The keys are those of Kafka.
                || isShardGroupProperty(name.group(1));
    }

    /** The configuration metadata does not describe the values of a map. */
    private static boolean isShardGroupProperty(String name) {
        return Stream.of(SyncShardsProperties.Group.class.getRecordComponents())
                .map(component -> DataObjectPropertyName.toDashedForm(component.getName()))
                .anyMatch(property -> name.matches("sync\\.shards\\.groups\\.[^.]+\\." + property));
    }

    @Test
    void documentedLogEventsExistAtTheStatedLevel() {
        Set<String> constants =
                LogStatement.all().stream().map(LogStatement::event).collect(Collectors.toSet());
        List<String> logged = DeclaredLogEvent.all().stream()
                .filter(event -> constants.contains(event.constant()))
                .map(event -> event.level() + " " + event.id())
                .toList();
        List<String> documented = LOG_REFERENCE
                .matcher(unwrap(runbook()))
                .results()
                .map(reference -> reference.group(1) + " " + reference.group(2))
                .toList();

        assertThat(documented).hasSizeGreaterThan(30).isSubsetOf(logged);
    }

    @Test
    void documentedExceptionsExist() {
        Set<String> types = Repository.publishedSources().stream()
                .map(source -> source.getFileName().toString().replace(".java", ""))
                .collect(Collectors.toSet());
        types.addAll(Set.of("CallNotPermittedException", "IllegalArgumentException", "NullPointerException"));
        assertThat(codeSpans(runbook()).stream().filter(code -> code.matches("\\w+Exception")))
                .isNotEmpty()
                .allMatch(types::contains);
    }

    @Test
    void healthAndEndpointFieldsInTheRunbookExist() {
        Set<String> paths = new TreeSet<>();
        paths(SyncEndpoint.ServiceDescriptor.class, "", paths);
        paths(SyncEndpoint.TopicDescriptor.class, "", paths);
        String sources = Stream.of(
                        "Health", "ServerInfo", "CircuitBreakerBackend", "StatusSection", "Monitor", "Dialect")
                .flatMap(name -> Repository.publishedSources().stream()
                        .filter(source -> source.getFileName().toString().contains(name)))
                .map(Repository::read)
                .collect(Collectors.joining());
        Set<String> named = new LinkedHashSet<>();
        List<String> missing = new ArrayList<>();
        FIELDS.matcher(unwrap(runbook())).results().forEach(found -> {
            boolean isHealthField = found.group().toLowerCase(Locale.ROOT).startsWith("health");
            for (String field : codeSpans(found.group(1))) {
                if (field.equals(field.toUpperCase(Locale.ROOT))) {
                    continue; // a status such as UP, not a field
                }
                named.add(field);
                if (isHealthField
                        ? !Arrays.stream(field.split("\\.")).allMatch(part -> sources.contains('"' + part + '"'))
                        : !paths.contains(field)) {
                    missing.add(found.group());
                }
            }
        });
        assertThat(missing).isEmpty();
        assertThat(named).hasSizeGreaterThan(15);
    }

    /** Returns the text of all pages of the runbook. */
    static String runbook() {
        return RUNBOOK.stream().map(Repository::read).collect(Collectors.joining());
    }

    private static void paths(Type type, String path, Set<String> paths) {
        if (type instanceof ParameterizedType generic) {
            paths(generic.getActualTypeArguments()[generic.getActualTypeArguments().length - 1], path, paths);
        } else if (type instanceof Class<?> record && record.isRecord()) {
            for (RecordComponent component : record.getRecordComponents()) {
                String here = path.isEmpty() ? component.getName() : path + "." + component.getName();
                paths.add(here);
                paths(component.getGenericType(), here, paths);
            }
        }
    }

    /** Returns the properties of all published modules. The API test of each module records them. */
    private static Set<String> properties() {
        return Repository.files("api", ".txt").stream()
                .flatMap(file -> Repository.read(file).lines())
                .filter(line -> line.startsWith("property "))
                .map(line -> line.split(" ", 3)[1])
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Returns the rows of the meter table by name. {@code MetersTest} compares that table with the code. */
    private static Map<String, String> meters() {
        return Repository.read("docs/reference/meters.md")
                .lines()
                .filter(line -> line.startsWith("| `sync."))
                .collect(Collectors.toMap(line -> line.substring(3, line.indexOf('`', 3)), line -> line));
    }

    private static List<String> codeSpans(String text) {
        return CODE.matcher(BLOCK.matcher(text).replaceAll(""))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** Removes code blocks and joins wrapped lines. Table rows stay separate. */
    private static String unwrap(String document) {
        return BLOCK.matcher(document).replaceAll("").replaceAll("\\R *(?![-|#\\d\\s*])", " ");
    }
}
