package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.internal.log.LogEvent;
import io.distsync.testsupport.docs.DeclaredLogEvent;
import io.distsync.testsupport.docs.LogStatement;
import io.distsync.testsupport.docs.Repository;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Checks that every log statement above DEBUG has an event name and is listed in docs/reference/log-events.md. */
class LogEventsTest {

    private static final Pattern NAME = Pattern.compile("sync\\.[a-z]+\\.[a-z_]+");

    /** Matches calls that log above DEBUG without a {@link LogEvent}. */
    private static final Pattern UNNAMED_LOG_CALL = Pattern.compile(
            "\\blog\\s*\\.(?:error|warn|info|atError|atWarn|atInfo|atLevel|makeLoggingEventBuilder)\\(");

    private final List<DeclaredLogEvent> events = DeclaredLogEvent.all();

    @Test
    void everyEventIsLoggedInOnePlaceAndDocumented() {
        Map<String, LogStatement> statements =
                LogStatement.all().stream().collect(Collectors.toMap(LogStatement::event, Function.identity()));
        assertThat(statements.keySet())
                .containsExactlyInAnyOrderElementsOf(
                        events.stream().map(DeclaredLogEvent::constant).toList());

        StringBuilder table = new StringBuilder("| event | level | start of the line | meaning |\n|---|---|---|---|\n");
        for (DeclaredLogEvent event : events) {
            table.append("| `%s` | %s | `%s` | %s |%n"
                    .formatted(event.id(), event.level(), startOf(statements.get(event.constant())), event.meaning()));
        }
        Repository.compare("docs/reference/log-events.md", "log lines", table.toString());
    }

    /** The first words identify a line. Its rest would repeat the meaning. */
    private static String startOf(LogStatement statement) {
        return statement.format().replaceAll("(\\{})+", "…").replaceFirst("^((?:\\S+ ){5}\\S+) .*", "$1");
    }

    @Test
    void eventNamesAreUniqueAndWellFormed() {
        assertThat(events)
                .extracting(DeclaredLogEvent::id)
                .doesNotHaveDuplicates()
                .allMatch(id -> NAME.matcher(id).matches());
    }

    @Test
    void sourcesYieldTheCompiledDefinitions() {
        assertThat(LogEvent.values())
                .extracting(event -> new DeclaredLogEvent(
                        "LogEvent." + event.name(),
                        event.definition().id(),
                        event.definition().level().name(),
                        event.definition().meaning()))
                .isSubsetOf(events);
    }

    @Test
    void nothingIsLoggedWithoutAName() {
        assertThat(Repository.publishedSources())
                .filteredOn(source ->
                        UNNAMED_LOG_CALL.matcher(Repository.read(source)).find())
                .extracting(source -> source.getFileName().toString())
                .containsExactly("DocumentedLogEvent.java");
    }

    @Test
    void logLineCarriesTheEventName() {
        Logger log = (Logger) LoggerFactory.getLogger(LogEventsTest.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        try {
            LogEvent.VIEW_RESET
                    .on(log)
                    .setCause(new IllegalStateException("why"))
                    .log("reset at {}: {}", "here", 1);
        } finally {
            log.detachAppender(lines);
        }
        assertThat(lines.list).singleElement().satisfies(line -> {
            assertThat(line.getFormattedMessage()).isEqualTo("reset at here: 1");
            assertThat(line.getLevel()).hasToString("WARN");
            assertThat(line.getKeyValuePairs())
                    .extracting(pair -> pair.key, pair -> pair.value)
                    .isEqualTo(List.of(tuple("event.action", "sync.view.reset")));
            assertThat(line.getThrowableProxy().getMessage()).isEqualTo("why");
        });
    }
}
