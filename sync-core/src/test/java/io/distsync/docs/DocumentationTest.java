package io.distsync.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.docs.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks the documents against the repository. Every Java block must appear in a compiled test source, and every
 * relative link must resolve.
 */
class DocumentationTest {

    private static final Path ROOT = Repository.root();

    private static final Pattern JAVA_BLOCK =
            Pattern.compile("^```java\\R(.*?)^```", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern AFTER_IMPORT = Pattern.compile("(?<=^import [\\w. ]{1,200};)", Pattern.MULTILINE);
    private static final Pattern ANY_BLOCK = Pattern.compile("^```.*?^```", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern LINK = Pattern.compile("\\[[^\\]]*]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("^#+ (.+)$", Pattern.MULTILINE);
    private static final Pattern CONTENTS_ROW = Pattern.compile("^\\| " + LINK.pattern(), Pattern.MULTILINE);
    private static final Pattern SECTION_AFTER_LIMITS =
            Pattern.compile("^## Limits$.*^## ", Pattern.MULTILINE | Pattern.DOTALL);

    private static final Pattern BLOCK = Pattern.compile("(^```.*?^```)", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern TABLE_ROW = Pattern.compile("^(\\|).*$", Pattern.MULTILINE);
    private static final Pattern ITEM = Pattern.compile("^(- )", Pattern.MULTILINE);
    private static final Pattern HEADING_MARK = Pattern.compile("^(#+) ", Pattern.MULTILINE);

    @Test
    void everyJavaBlockAppearsInATestSource() {
        String sources = exampleSources().map(DocumentationTest::withoutSpace).collect(Collectors.joining("\n"));
        List<String> missing = new ArrayList<>();
        for (Path document : documents()) {
            for (String block : matches(JAVA_BLOCK, Repository.read(document))) {
                if (!AFTER_IMPORT.splitAsStream(block).allMatch(part -> sources.contains(withoutSpace(part)))) {
                    missing.add(ROOT.relativize(document) + ":\n" + block);
                }
            }
        }
        assertThat(missing).as("Java blocks that appear in no example source").isEmpty();
    }

    @Test
    void everyRelativeLinkResolves() {
        List<String> broken = new ArrayList<>();
        for (Path document : documents()) {
            for (String link :
                    matches(LINK, ANY_BLOCK.matcher(Repository.read(document)).replaceAll(""))) {
                if (!link.contains("://") && !resolves(document, link)) {
                    broken.add(ROOT.relativize(document) + ": " + link);
                }
            }
        }
        assertThat(broken).as("broken relative links").isEmpty();
    }

    @Test
    void contentsListEveryPage() {
        Path contents = ROOT.resolve("docs/README.md");
        List<Path> listed = matches(CONTENTS_ROW, Repository.read(contents)).stream()
                .map(contents::resolveSibling)
                .toList();
        assertThat(Repository.files("docs", ".md"))
                .filteredOn(page -> !page.equals(contents) && !page.getParent().endsWith("adr"))
                .isSubsetOf(listed);
    }

    @Test
    void limitsEndTheirPage() {
        assertThat(Repository.files("docs", ".md"))
                .filteredOn(page ->
                        SECTION_AFTER_LIMITS.matcher(Repository.read(page)).find())
                .isEmpty();
    }

    @Test
    void readmesHaveTheSameStructureCodeAndLinks() {
        String english = Repository.read(ROOT.resolve("README.md"));
        String chinese = Repository.read(ROOT.resolve("README.zh-CN.md"));
        for (Pattern same : List.of(TABLE_ROW, ITEM, HEADING_MARK)) {
            assertThat(matches(same, chinese)).hasSameSizeAs(matches(same, english));
        }
        assertThat(matches(BLOCK, chinese)).isEqualTo(matches(BLOCK, english));
        assertThat(linksToDocuments(chinese)).isEqualTo(linksToDocuments(english));
    }

    private static List<String> linksToDocuments(String document) {
        return matches(LINK, ANY_BLOCK.matcher(document).replaceAll("")).stream()
                .filter(link -> !link.startsWith("README"))
                .toList();
    }

    private static boolean resolves(Path document, String link) {
        int hash = link.indexOf('#');
        String path = hash < 0 ? link : link.substring(0, hash);
        Path target = path.isEmpty() ? document : document.resolveSibling(path).normalize();
        return Files.exists(target)
                && (hash < 0 || anchors(Repository.read(target)).contains(link.substring(hash + 1)));
    }

    /** Returns the anchors that a Markdown renderer generates for the headings. */
    private static Set<String> anchors(String document) {
        return matches(HEADING, ANY_BLOCK.matcher(document).replaceAll("")).stream()
                .map(heading -> heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    private static List<Path> documents() {
        List<Path> documents = new ArrayList<>(Repository.files("docs", ".md"));
        for (String name : List.of("README.md", "README.zh-CN.md", "CHANGELOG.md", "CONTRIBUTING.md", "SECURITY.md")) {
            documents.add(ROOT.resolve(name));
        }
        documents.add(ROOT.resolve("sync-benchmarks/README.md"));
        documents.add(ROOT.resolve("sync-benchmarks/RESULTS.md"));
        return documents;
    }

    /** Returns the test sources of all packages named {@code docs}. */
    private static Stream<String> exampleSources() {
        return Repository.testSources().stream()
                .filter(source -> source.getParent().endsWith("docs") && !source.endsWith("DocumentationTest.java"))
                .map(Repository::read);
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(result -> result.group(1)).toList();
    }

    private static String withoutSpace(String text) {
        return text.replaceAll("\\s", "");
    }
}
