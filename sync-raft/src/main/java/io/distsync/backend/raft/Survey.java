package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.disk.Identity;
import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.disk.Settings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The replies of the other configured voters to a greeting, by name.
 *
 * @param failures the reason for each missing reply
 */
record Survey(Map<String, Reply.Greeting> greetings, Map<String, String> failures) {

    static CompletableFuture<Survey> take(Settings settings, Transport transport) {
        Map<String, CompletableFuture<Reply>> replies = new HashMap<>();
        settings.voters().forEach((name, address) -> {
            if (!name.equals(settings.name())) {
                replies.put(name, transport.greet(address.toString()));
            }
        });
        return CompletableFuture.allOf(replies.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> {
                    Survey survey = new Survey(new TreeMap<>(), new TreeMap<>());
                    replies.forEach((name, reply) -> survey.add(name, reply.join()));
                    return survey;
                });
    }

    private void add(String name, Reply reply) {
        if (reply instanceof Reply.Greeting greeting) {
            greetings.put(name, greeting);
        } else {
            failures.put(name, reply.reason());
        }
    }

    /** Returns the names of the voters that belong to another cluster. */
    List<String> foreignTo(Identity own) {
        return greetings.entrySet().stream()
                .filter(reply -> own.isForeign(reply.getValue().identity()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the number of voters that belong to another cluster, or whose {@code PortGuard} does not know this node's host. */
    long countRefusing(Identity own) {
        return foreignTo(own).size()
                + failures.values().stream()
                        .filter(reason -> reason.contains("PERMISSION_DENIED"))
                        .count();
    }

    /** Returns how many of the other voters are up to date in the same cluster. */
    long countUpToDate(Identity own) {
        return greetings.values().stream()
                .filter(greeting -> greeting.hasMajority() && !own.isForeign(greeting.identity()))
                .count();
    }

    /** Returns the voters that belong to the same cluster. */
    List<Peer> peersOf(Identity own) {
        return greetings.values().stream()
                .map(Reply.Greeting::identity)
                .filter(other -> Objects.equals(own.cluster(), other.cluster()))
                .map(Identity::self)
                .toList();
    }
}
