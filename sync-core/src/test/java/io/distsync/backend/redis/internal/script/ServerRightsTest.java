package io.distsync.backend.redis.internal.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.docs.Repository;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServerRightsTest {

    /** Matches the command name in a call, or in a table that is unpacked into a call. */
    private static final Pattern COMMAND = Pattern.compile("(?:redis\\.p?call\\(\\s*|\\{)'([A-Z]{3,})'");

    /** The handshake must not require their commands, because a user without caches may lack them. */
    private static final Set<String> CACHE_SCRIPTS = Set.of("cache.lua", "cache-write.lua");

    /** The handshake must not require these commands, because a user of an earlier release may lack them. */
    private static final Set<String> OPTIONAL_COMMANDS = Set.of("SCAN", "HSCAN", "MEMORY", "HSTRLEN");

    @Test
    void permissionCheckCoversEveryCommandOfTheScripts() {
        Set<String> used =
                Repository.files("sync-core/src/main/resources/io/distsync/backend/redis/internal/script", ".lua")
                        .stream()
                        .filter(script -> !script.endsWith("rights.lua"))
                        .filter(script -> CACHE_SCRIPTS.stream().noneMatch(script::endsWith))
                        .flatMap(script -> commands(Repository.read(script)))
                        .filter(command -> !OPTIONAL_COMMANDS.contains(command))
                        .collect(Collectors.toSet());

        assertThat(used).contains("HSET", "XADD", "ZADD");
        assertThat(Scripts.load("rights.lua"))
                .contains(used.stream().map(command -> "'" + command + "'").toList());
    }

    @Test
    void manualListsTheCommandsThatOnlyCachesNeed() {
        String checked = Scripts.load("rights.lua");
        String page = Repository.read("docs/modes/redis.md");

        assertThat(CACHE_SCRIPTS.stream().flatMap(script -> commands(Scripts.load(script))))
                .filteredOn(command -> !checked.contains("'" + command + "'"))
                .isNotEmpty()
                .allMatch(command -> page.contains("`" + command + "`"));
    }

    @Test
    void manualListsTheOptionalCommands() {
        assertThat(OPTIONAL_COMMANDS).allSatisfy(command -> {
            assertThat(Repository.read("docs/modes/redis.md")).contains("`" + command);
            assertThat(Scripts.load("rights.lua")).doesNotContain("'" + command + "'");
        });
    }

    private static Stream<String> commands(String script) {
        return COMMAND.matcher(script).results().map(found -> found.group(1));
    }
}
