package io.distsync.modes;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.Machine;
import io.distsync.testsupport.tier.ServerTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends each {@code curl} command of the manual to a secured node. The tests of the single pages check the effects. */
class ManualCurlTest {

    @Test
    void theNodeHasTheRulesOfTheManual() {
        String page = Repository.read("docs/operations/console.md");
        int start = page.indexOf("SecurityFilterChain security(");

        assertThat(Repository.read("sync-sample-app/src/test/java/io/distsync/modes/SecuredShop.java"))
                .containsIgnoringWhitespaces(page.substring(start, page.indexOf("```", start)));
    }

    /** Only Raft mode has all endpoints. */
    @Test
    @ServerTest
    void everyCommandReachesItsEndpoint(@TempDir Path directory) throws Exception {
        Machine.assume(Terminal.isAvailable(), "Bash, curl 7.84 or jq is missing");
        List<String> commands = Repository.files("docs", ".md").stream()
                .filter(page -> !page.endsWith("getting-started.md")) // Its application has no security.
                .map(Repository::read)
                .flatMap(Terminal::commandsIn)
                .filter(line -> line.startsWith("curl "))
                .toList();
        assertThat(commands).hasSizeGreaterThan(30);
        try (Store store = new Store(Store.Mode.RAFT, directory);
                var node = SecuredShop.start(store.arguments("a"), "--sync.restore.directory=" + directory)) {
            Terminal terminal = new Terminal(node, directory);
            String newMember = "127.0.0.1:" + Ports.free();

            assertThat(commands).allSatisfy(original -> {
                String command = original.replace("localhost:7404", newMember);
                assertThat(terminal.run(command.replace("\"${auth[@]}\"", "")).status())
                        .isIn(302, 401);

                Terminal.Reply reply = terminal.run(command);

                assertThat(reply.exit()).as(reply.text()).isZero();
                // The endpoint itself may say that this node lacks the resource of the example.
                if (reply.status() >= 300) {
                    assertThat(reply.status()).as(reply.text()).isIn(400, 404, 409);
                    assertThat(reply.text()).startsWith("{").doesNotContain("\"timestamp\"");
                }
            });
        }
    }
}
