package io.distsync.benchmarks.raft;

import io.distsync.benchmarks.Checks;
import io.distsync.testsupport.net.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

/** Three {@link RaftMember} processes. */
final class RaftCluster implements AutoCloseable {

    private final Path directory;
    private final List<String> options;
    private final Map<String, String> addresses = new TreeMap<>();
    private final List<MemberProcess> members = new ArrayList<>();

    RaftCluster(Path directory, List<String> options) {
        this.directory = directory;
        this.options = options;
        IntStream.range(0, 3).forEach(i -> addresses.put(name(i), "127.0.0.1:" + Ports.free()));
        IntStream.range(0, 3)
                .mapToObj(i -> CompletableFuture.supplyAsync(() -> start(i, options)))
                .toList()
                .forEach(starting -> members.add(starting.join()));
        members.forEach(member -> member.call("ready"));
    }

    List<MemberProcess> members() {
        return List.copyOf(members);
    }

    MemberProcess leader() {
        while (true) {
            members.get(0).call("counter"); // Waits for a leader, or fails.
            for (MemberProcess member : members) {
                if (Boolean.parseBoolean(member.call("leads"))) {
                    return member;
                }
            }
        }
    }

    MemberProcess follower() {
        return members.get((members.indexOf(leader()) + 1) % members.size());
    }

    /**
     * Kills a member, and returns the milliseconds from the launch of its new JVM until it is ready.
     *
     * @param entries the number of entries written so far; the member must have the last one
     */
    double restart(MemberProcess member, int entries) {
        member.close();
        int index = members.indexOf(member);
        // Touching the heap in advance steadies the throughput, but it is not part of an ordinary start.
        List<String> ordinary = options.stream()
                .filter(option -> !option.endsWith("AlwaysPreTouch"))
                .toList();
        long start = System.nanoTime();
        MemberProcess restarted = start(index, ordinary);
        members.set(index, restarted);
        restarted.call("ready");
        double millis = Load.millisSince(start);
        Checks.require("the last entry exists", Boolean.parseBoolean(restarted.call("contains " + (entries - 1))));
        return millis;
    }

    /** Returns the size of a stopped member's directory. */
    double diskMegabytes(MemberProcess member) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(name(members.indexOf(member))))) {
            return files.mapToLong(file -> file.toFile().length()).sum() / 1e6;
        }
    }

    private MemberProcess start(int index, List<String> jvmOptions) {
        return new MemberProcess(
                jvmOptions,
                RaftMember.class,
                name(index),
                directory.resolve(name(index)).toString(),
                JsonMapper.shared().writeValueAsString(addresses));
    }

    private static String name(int index) {
        return "member-" + index;
    }

    @Override
    public void close() {
        members.forEach(MemberProcess::close);
    }
}
