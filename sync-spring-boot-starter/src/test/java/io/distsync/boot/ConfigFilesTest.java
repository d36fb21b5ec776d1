package io.distsync.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.distsync.config.InvalidConfigException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.io.ByteArrayResource;

class ConfigFilesTest {

    private static final Map<String, String> EXPECTED = Map.of("pool.max", "20", "pool.name", "Gr\u00fc\u00dfe \u20ac");
    private static final Map<String, String> FILES = Map.of(
            "a.properties", "# limits\npool.max\t20\t\t\n\t\t\n\tpool.name = Gr\u00fc\u00dfe \u20ac \n",
            "A.YML", "pool:\t\n  max: 20\t\n\t\n  name: Gr\u00fc\u00dfe \u20ac\n");

    @Test
    @DisplayName("G8: the encoding, a byte-order mark, line ends and trailing tabs do not change a file's values")
    void encodingsDoNotChangeValues() {
        FILES.forEach((name, text) -> {
            for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE")) {
                for (String variant : List.of(text, text.replace("\n", "\r\n"), text.replace('\n', '\r'))) {
                    Charset given = Charset.forName(charset);
                    assertThat(ConfigFiles.parse(name, ("\uFEFF" + variant).getBytes(given)))
                            .as(name + " in " + charset)
                            .isEqualTo(ConfigFiles.parse(name, variant.getBytes(given), given))
                            .isEqualTo(EXPECTED);
                }
            }
        });
    }

    @Test
    void otherEncodingIsNotGuessed() {
        FILES.forEach((name, text) -> {
            for (String charset : List.of("UTF-16LE", "UTF-16BE", "UTF-32LE", "X-UTF-32LE-BOM", "X-UTF-32BE-BOM")) {
                assertThatThrownBy(() -> ConfigFiles.parse(name, text.getBytes(Charset.forName(charset))))
                        .hasMessageContainingAll(name + ", line 1", "save it as UTF-8");
            }
        });
    }

    @Test
    void codePageMustBeSpecified() {
        Charset windows = Charset.forName("windows-1252");
        FILES.forEach((name, text) -> {
            assertThatThrownBy(() -> ConfigFiles.parse(name, text.getBytes(windows)))
                    .hasMessageStartingWith(name + ", line 4: the text is not valid UTF-8");
            assertThat(ConfigFiles.parse(name, text.getBytes(windows), windows)).isEqualTo(EXPECTED);
        });
    }

    @Test
    @DisplayName("G8: ambiguous content is rejected with the file and the line, but without the value")
    void ambiguousContentIsRejected() {
        assertRejected("a.properties", "a.max-size=1\na.maxSize=hunter2", "another value in line 1");
        assertRejected("a.properties", "a=1\nhunter2 and more", "expected a key");
        assertRejected("a.properties", "a=1\n\"b=hunter2,x\"", "a key consists of");
        assertRejected("a.properties", "a=1\nb\t\"hunter2,x\"", "quotes");
        assertRejected("a.properties", "a=1\nb\thunter2\tcomment", "third column");
        assertRejected("a.properties", "a=1\nb=C:\\temp\\new", "backslash");
        assertRejected("a.properties", "a=1\nb=DOMAIN\\hunter2", "backslash");
        assertRejected("a.properties", "a=1\nb=hunter2\\ \n  c", "whitespace");
        assertRejected("a.properties", "a[]=1,2\na[]=1", "other elements");
        assertRejected("a.properties", "a=1\nb=\0", "control character");
        assertRejected("a.properties", "a=1\nb = \"hunter2\"", "quotes");
        assertRejected("a.yaml", "a: 1\na: hunter2", "another value in line 1");
        assertRejected("a.yaml", "a:\n\tb: hunter2", "replace the tab");
        assertRejected("a.yaml", "a: 1\nb: *hunter2", "invalid YAML");
        assertRejected("a.yaml", "a: 1\nb: !hunter2", "tags");
        assertRejected("a.yaml", "a: 1\nb: 010", "leading zero");
        assertRejected("a.yaml", "a: 1\n--- {spring.config.activate.on-profile: prod}", "condition");
        assertRejected("a.yaml", "a: 1\n--- {spring: {profiles: prod}}", "condition");
        assertRejected("a.json", "{\n\"a\": hunter2}", "invalid JSON");
        assertRejected("a.json", "{\n\"a\": null}", "null is ambiguous");
        assertRejected("a.json", "{\"a\": 1}\n{\"b\": 2}", "text follows");
        assertRejected("a.yaml", "a: 1\nb: &b [*b]", "levels");
        assertRejected("a.yaml", "a: 1\nb: &b {<<: *b}", "levels");
    }

    @Test
    void propertiesKeepEscapesAndContinuations() {
        assertThat(parse("a.properties", "a=one,\\\n   two\nb:C:\\\\temp\\u0020\nc[x\\ y]=\\n#\nd=\nd="))
                .containsExactly(
                        entry("a", "one,two"), entry("b", "C:\\temp "), entry("c[x y]", "\n#"), entry("d", ""));
    }

    @Test
    void yamlHasTheKeysAndValuesOfSpringBoot() throws IOException {
        String yaml = """
                base: &base {min: 1, hosts: [a, b]}
                pool:
                  <<: *base
                  hosts: [c]
                  none: []
                  unset:
                  "[/api]": '010'
                  404: missing
                  routes:
                    - path: |
                        two
                        lines
                """;
        MapPropertySource boot = (MapPropertySource) new YamlPropertySourceLoader()
                .load("a", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))
                .get(0);

        assertThat(parse("a.yaml", yaml))
                .containsOnlyKeys(boot.getPropertyNames())
                .allSatisfy((key, value) -> assertThat(boot.getProperty(key)).hasToString(value));
    }

    @Test
    void yamlScalarsKeepTheirText() {
        assertThat(parse("a.yaml", "release: 1.10\ncountry: NO")).containsValues("1.10", "NO");
    }

    @Test
    void jsonNumbersKeepTheirText() {
        assertThat(parse("a.json", "{\"a\": [1.10, 1e3, true]}").values()).containsExactly("1.10", "1e3", "true");
    }

    @Test
    void laterDocumentsTakePrecedence() {
        Map<String, String> expected = Map.of("a", "2", "b", "1", "hosts[0]", "z");

        assertThat(parse("a.yaml", "{a: 1, b: 1, hosts: [x, y]}\n---\n{a: 2, hosts: [z]}\n---"))
                .isEqualTo(expected);
        assertThat(parse("a.properties", "a=1\nb=1\nhosts[]=x, y\n#---\na=2\nhosts[]=z"))
                .isEqualTo(expected);
    }

    @Test
    @DisplayName("G8: a file that would expand beyond the limits is rejected with the limit")
    void expansionIsLimited() {
        assertLimit("a.yaml", "a: [" + "1, ".repeat(200_000) + "]", "at most 100000 nodes");
        assertLimit("a.yaml", "a: [" + "1, ".repeat(10_001) + "]", "at most 10000 keys");
        assertLimit("a.yaml", "a: &a " + "word ".repeat(1_000) + "\nb: [" + "*a, ".repeat(500) + "]", "2097152 char");
        assertLimit("a.yaml", "a" + ".a".repeat(450) + ": [1]", "at most 64 levels");
        assertLimit("a.properties", "a[]=" + ",".repeat(1_000_000), "at most 10000 keys");
        assertLimit("a.properties", "a" + ".a".repeat(60) + "[]=" + "1,".repeat(3_000), "131072 levels in total");
        assertLimit("a.json", "{\"a\":" + "[".repeat(10_000), "at most 64 levels");
    }

    private static void assertLimit(String name, String text, String limit) {
        assertThatThrownBy(() -> parse(name, text))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining(limit);
    }

    @Test
    void unknownEmptyAndOversizedFilesAreRejected() {
        assertThatThrownBy(() -> parse("a.yaml", "")).hasMessageContaining("no properties");
        assertThatThrownBy(() -> parse("a.xlsx", "")).hasMessageContaining("must end with");
        assertThatThrownBy(() -> ConfigFiles.parse("a.yaml", new byte[3 << 20]))
                .hasMessageContainingAll("2097152", "3145728");
    }

    private static void assertRejected(String name, String text, String reason) {
        assertThatThrownBy(() -> parse(name, text), "%s", text)
                .isInstanceOf(InvalidConfigException.class)
                .hasNoCause()
                .hasMessageStartingWith(name + ", line 2: ")
                .hasMessageContaining(reason)
                .hasMessageNotContaining("hunter2");
    }

    private static Map<String, String> parse(String name, String text) {
        return ConfigFiles.parse(name, text.getBytes(StandardCharsets.UTF_8));
    }
}
