package io.distsync.modes;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.docs.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.context.ApplicationContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An operator's shell, which has logged in to one node as the manual says. */
final class Terminal {

    private static final String NODE = "localhost:8080/";
    private static final Pattern BLOCK = Pattern.compile("```\\w*\\R(.*?)```", Pattern.DOTALL);

    /** Ignores the settings and the proxy of the machine, and keeps the head of each response. */
    private static final String CURL =
            "set -eo pipefail; curl() { command curl -q -sS --noproxy '*' --max-time 120 -D head \"$@\"; }\n";

    private final Path directory;
    private final int port;
    private String variables = "LOGIN=olga:secret";

    record Reply(int exit, int status, String text) {

        JsonNode json() {
            assertThat(status).as(text).isEqualTo(200);
            return JsonMapper.shared().readTree(text);
        }
    }

    Terminal(ApplicationContext node, Path parent) throws IOException, InterruptedException {
        directory = Files.createTempDirectory(parent, "terminal");
        port = ShopApplication.port(node);
        Reply login = run(String.join("\n", commands("console.md", "Logging in with curl")) + "\ndeclare -p auth");
        assertThat(login.exit()).as(login.text()).isZero();
        variables = login.text();
    }

    static boolean isAvailable() throws InterruptedException {
        try {
            String test = "command -v jq && curl --version | grep -E '^curl (7\\.8[4-9]|[89]\\.)'";
            return new ProcessBuilder("bash", "-c", test).start().waitFor() == 0;
        } catch (IOException withoutBash) {
            return false;
        }
    }

    /** Returns the commands of a section of the operations pages. */
    static List<String> commands(String page, String heading) {
        return Stream.of(Repository.read("docs/operations/" + page).split("(?m)^#+ "))
                .filter(section -> section.startsWith(heading + "\n"))
                .flatMap(Terminal::commandsIn)
                .toList();
    }

    static Stream<String> commandsIn(String text) {
        return BLOCK.matcher(text)
                .results()
                .flatMap(block -> block.group(1).replace("\\\n", "").strip().lines())
                .map(String::strip);
    }

    Path directory() {
        return directory;
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        return run("curl \"${auth[@]}\" '" + NODE + "actuator/" + path + "'").json();
    }

    Reply run(String command) throws IOException, InterruptedException {
        assertThat(command).as("a command for the node of the test").contains(NODE);
        Path head = directory.resolve("head");
        Files.writeString(head, "");
        Process shell = new ProcessBuilder(
                        "bash", "-c", CURL + variables + "\n" + command.replace(NODE, "127.0.0.1:" + port + "/"))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String text = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int exit = shell.waitFor();
        assertThat(head).as(text).isNotEmptyFile();
        return new Reply(exit, Integer.parseInt(Files.readString(head).split(" ", 3)[1]), text);
    }
}
