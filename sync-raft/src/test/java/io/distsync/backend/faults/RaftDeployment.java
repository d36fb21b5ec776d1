package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.NodeSettings.Setting;
import io.distsync.backend.raft.RaftStatus;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.net.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** Nodes in Raft mode. All of them read the same list of voters when they start. */
final class RaftDeployment extends Deployment {

    static final List<String> FOUNDERS = List.of("a", "b", "c");

    private static final NodeSettings DEFAULTS = NodeSettings.of(RaftNodeStore.class);

    private final Map<String, String> voters = new TreeMap<>();
    private final Map<String, NodeSettings> extras = new HashMap<>();

    RaftDeployment(Path directory) {
        super(directory);
    }

    /** Lists the founders and starts them. */
    void form() {
        FOUNDERS.forEach(this::list);
        start(FOUNDERS);
    }

    static String newAddress() {
        return "127.0.0.1:" + Ports.free();
    }

    /** Puts a voter into the list, with a new address. */
    void list(String name) {
        voters.put(name, newAddress());
    }

    void unlist(String name) {
        voters.remove(name);
    }

    /** Adds a setting for all later starts of one node. */
    void configure(String name, Setting key, Object value) {
        extras.put(name, extras.getOrDefault(name, DEFAULTS).with(key, value));
    }

    Path directory(String name) {
        return path("data").resolve(name);
    }

    @Override
    NodeSettings settings(String name) {
        return extras.getOrDefault(name, DEFAULTS)
                .with(Setting.NAME, name)
                .with(Setting.DIRECTORY, directory(name))
                .with(Setting.MEMBERS, LoadedNodeProcess.JSON.writeValueAsString(voters));
    }

    RaftStatus status(String name) {
        return status(node(name));
    }

    static RaftStatus status(LoadedNode node) {
        return node.call(RaftStatus.class, "status");
    }

    String leader() {
        return eventually("a member leads")
                .atMost(Deployment.PROCEDURE_TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .pollInSameThread()
                .until(
                        () -> names().stream()
                                .filter(name -> status(name).role() == RaftStatus.Role.LEADER)
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    String follower() {
        return other(leader());
    }

    /** Returns a running node with another name. */
    String other(String name) {
        return names().stream().filter(each -> !each.equals(name)).findFirst().orElseThrow();
    }

    /** Makes the call of the endpoint that adds a listed voter. */
    void add(String name) {
        LoadedNode operator = node(other(name));
        change(operator, "add " + name + " " + Objects.requireNonNull(voters.get(name)), () -> knows(operator, name));
    }

    /** Makes the call of the endpoint that removes a member. */
    void remove(String name) {
        LoadedNode operator = node(other(name));
        change(operator, "remove " + name, () -> !knows(operator, name));
    }

    /** Repeats the call as the manual says for the statuses 503 and 504. A first call must not be rejected. */
    private static void change(LoadedNode operator, String command, BooleanSupplier done) {
        String failure = operator.change(command);
        assertThat(failure).as(command).doesNotContain(RejectedException.class.getName());
        if (!failure.isEmpty()) {
            eventually(command)
                    .atMost(Deployment.PROCEDURE_TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .pollInSameThread()
                    .until(() -> done.getAsBoolean() ? "" : operator.change(command), String::isEmpty);
        }
    }

    private static boolean knows(LoadedNode node, String name) {
        return status(node).members().stream().anyMatch(member -> member.name().equals(name));
    }

    @Override
    String describe() {
        return names().stream().map(name -> status(name).toString()).collect(Collectors.joining("\n"));
    }

    @Override
    void verify() {
        awaitMembers();
        super.verify();
    }

    /** Waits until the running nodes are the members, with their configured roles and addresses. */
    void awaitMembers() {
        List<String> expected = names().stream()
                .map(name -> voters.containsKey(name)
                        ? describe(name, voters.get(name), true)
                        : describe(name, settings(name).get(Setting.LISTENER_ADDRESS), false))
                .toList();
        for (String name : names()) {
            eventually(name + " knows the members " + expected)
                    .atMost(Deployment.PROCEDURE_TIMEOUT)
                    .pollInterval(Duration.ofMillis(50))
                    .pollInSameThread()
                    .until(
                            () -> status(name).members().stream()
                                    .map(member -> describe(member.name(), member.address(), member.voter()))
                                    .toList(),
                            expected::equals);
        }
    }

    private static String describe(String name, String address, boolean voter) {
        return (voter ? "voter " : "listener ") + name + "=" + address;
    }
}
