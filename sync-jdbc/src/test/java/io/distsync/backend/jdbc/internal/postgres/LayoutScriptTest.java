package io.distsync.backend.jdbc.internal.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.docs.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the functions of the latest layout script: those whose source differs from the earlier scripts. */
class LayoutScriptTest {

    private static final String SOURCES = "sync-jdbc/src/main/sql";
    private static final String START = "-- Start of the functions that are generated from " + SOURCES + ".\n";
    private static final String END = "\n-- End of the generated functions.";

    private static final Pattern FUNCTION =
            Pattern.compile("(?ms)^(?:--[^\n]*\n)*CREATE (?:OR REPLACE )?FUNCTION (\\w+)(.*?\\$\\$;\n)");

    /** @param text the whole statement with its comment */
    private record SqlFunction(String name, String definition, String text) {}

    private final List<SqlFunction> sources = Repository.files(SOURCES, ".sql").stream()
            .sorted()
            .flatMap(file -> functionsIn(Repository.read(file)))
            .toList();

    @Test
    void eachFunctionHasOneSource() {
        assertThat(sources)
                .extracting(SqlFunction::name)
                .doesNotHaveDuplicates()
                .containsAll(earlierDefinitions().keySet());
    }

    @Test
    void latestScriptHasTheChangedFunctions() throws IOException {
        Map<String, String> earlier = earlierDefinitions();
        String changed = sources.stream()
                .filter(function -> !function.definition().equals(earlier.get(function.name())))
                .map(function -> "\n" + function.text())
                .collect(Collectors.joining());
        String path = PostgresScript.locationsAfter(PostgresSchema.LAYOUT - 1)
                .replace("classpath:", "sync-jdbc/src/main/resources/");
        String script = Repository.read(path);
        String expected =
                script.substring(0, script.indexOf(START)) + START + changed + script.substring(script.indexOf(END));

        if (Repository.isWriting()) {
            Files.writeString(Repository.root().resolve(path), expected);
        }

        assertThat(Repository.read(path))
                .withFailMessage("%s differs from %s; %s updates it", path, SOURCES, Repository.WRITE)
                .isEqualTo(expected);
    }

    private static Map<String, String> earlierDefinitions() {
        Map<String, String> definitions = new HashMap<>();
        Stream.of(PostgresScript.values())
                .limit(PostgresSchema.LAYOUT - 1)
                .flatMap(script -> functionsIn(script.text()))
                .forEach(function -> definitions.put(function.name(), function.definition()));
        return definitions;
    }

    private static Stream<SqlFunction> functionsIn(String script) {
        return FUNCTION.matcher(script)
                .results()
                .map(match -> new SqlFunction(match.group(1), match.group(2), match.group()));
    }
}
