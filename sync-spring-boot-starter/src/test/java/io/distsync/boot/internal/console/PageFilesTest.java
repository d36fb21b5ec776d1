package io.distsync.boot.internal.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;

class PageFilesTest {

    private static final Path RESOURCES = Path.of("src/main/resources");
    private static final Pattern REFERENCE = Pattern.compile("from '\\./([^']+)'|\\{files}([^\"]+)");

    static List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(RESOURCES.resolve("io/distsync/boot/internal/console/page"))) {
            return files.sorted().toList();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "../PageFiles.class",
                "../page/main.js",
                "./main.js",
                "/main.js",
                "..\\page\\main.js",
                "index.html",
                ""
            })
    void onlyPlainNamesOfFilesAreServed(String name) {
        assertThat(PageFiles.read(name)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("files")
    void fileRefersOnlyToServedFiles(Path file) throws IOException {
        String text = Files.readString(file);

        assertThat(REFERENCE.matcher(text).results().map(match -> match.group(match.group(1) == null ? 2 : 1)))
                .allMatch(name -> PageFiles.read(name).isPresent());
        assertThat(text.replace("http://www.w3.org/2000/svg", "")).doesNotContain("://", "@import");
    }

    @ParameterizedTest
    @MethodSource("files")
    void fileParsesNoMarkupAndHasNoInlineCode(Path file) throws IOException {
        assertThat(Files.readString(file))
                .doesNotContainPattern("innerHTML|outerHTML|insertAdjacentHTML|DOMParser|\\beval\\(")
                .doesNotContainPattern("<style| style=\"| on[a-z]+=\"|<script(?![^>]* src=)");
    }

    @ParameterizedTest
    @MethodSource("files")
    void nativeImageContainsTheFile(Path file) {
        RuntimeHints hints = new RuntimeHints();
        new PageFiles().registerHints(hints, null);

        assertThat(RuntimeHintsPredicates.resource()
                        .forResource(RESOURCES.relativize(file).toString().replace('\\', '/')))
                .accepts(hints);
    }
}
