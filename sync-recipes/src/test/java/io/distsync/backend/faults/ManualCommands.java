package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.redis.RedisServer;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands of some procedures, in the order of the manual. A row of the operations suite must take
 * all of them in that order, so the manual and the suite cannot differ.
 */
final class ManualCommands {

    private static final Pattern PORT_OPTION = Pattern.compile("^-p \\d+ ");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

    private final Queue<String> remaining = new ArrayDeque<>();

    ManualCommands(List<Procedure> procedures) {
        procedures.stream()
                .flatMap(procedure -> procedure.commands().stream())
                .forEach(line -> remaining.add(PORT_OPTION.matcher(line).replaceFirst("")));
    }

    /** Takes the next command, which must begin with the given words. */
    Command next(String beginning) {
        assertThat(remaining.peek()).as("the next command of the manual").startsWith(beginning);
        return new Command(remaining.remove());
    }

    void assertAllTaken() {
        assertThat(remaining).as("commands of the manual that the row skipped").isEmpty();
    }

    /** One command line. The row selects the server, as the text of the step tells an operator to. */
    record Command(String line) {

        Command with(String placeholder, Object value) {
            assertThat(line).contains(placeholder);
            return new Command(line.replace(placeholder, value.toString()));
        }

        @Nullable
        Object on(RedisServer server) {
            return server.call(words());
        }

        void onEach(List<RedisServer> servers) {
            servers.forEach(this::on);
        }

        /** Sends a command that ends the server. */
        void stop(RedisServer server) {
            server.stopWith(words());
        }

        /** Repeats the command until the server accepts it, and the reply contains all the texts. */
        void repeat(RedisServer server, String... texts) {
            repeat(server, reply -> Stream.of(texts).allMatch(reply::contains));
        }

        void repeat(RedisServer server, Predicate<String> done) {
            eventually(line + " on " + server)
                    .atMost(Deployment.PROCEDURE_TIMEOUT)
                    .ignoreException(UncheckedIOException.class)
                    .until(() -> String.valueOf(on(server)), done);
        }

        private String[] words() {
            List<String> words = WORD.matcher(line)
                    .results()
                    .map(word -> Objects.requireNonNullElse(word.group(1), word.group()))
                    .toList();
            // The option --scan belongs to redis-cli. It prints the keys that KEYS returns.
            return words.get(0).equals("--scan") ? new String[] {"KEYS", words.get(2)} : words.toArray(String[]::new);
        }
    }
}
