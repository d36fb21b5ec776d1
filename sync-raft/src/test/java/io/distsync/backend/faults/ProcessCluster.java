package io.distsync.backend.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distsync.backend.raft.RaftStatus;
import io.distsync.error.SyncException;
import io.distsync.testsupport.tier.ServerAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** A Raft cluster with one process for each member. Its faults need Linux, but no privileges. */
final class ProcessCluster implements AutoCloseable {

    /* Threads. Only the test thread injects faults. Workers look up the current process of their member. */

    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)");

    /** The suite spends most of its time starting JVMs. */
    private static final List<String> QUICK_START = List.of(
            "-Xmn16m",
            "-XX:MetaspaceSize=128m",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "-XX:+UseTransparentHugePages");

    private final Path directory;
    private final List<String> names;
    private final MemberNetwork network;
    private final Processes processes = new Processes();
    private final Map<String, RemoteMember> members = new ConcurrentHashMap<>();

    ProcessCluster(Path directory, String... names) {
        ServerAccess.require("Raft members");
        this.directory = directory;
        this.names = List.of(names);
        network = new MemberNetwork(this.names);
        this.names.forEach(this::start);
    }

    /** Waits for a condition. Typed failures count as "not yet", because any election can cause them. */
    static ConditionFactory eventually(String condition) {
        return await(condition)
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptionsInstanceOf(SyncException.class);
    }

    List<String> names() {
        return names;
    }

    List<String> except(String... excluded) {
        return names.stream().filter(name -> !List.of(excluded).contains(name)).toList();
    }

    MemberNetwork network() {
        return network;
    }

    RemoteMember member(String name) {
        return Objects.requireNonNull(members.get(name));
    }

    MemberOperations on(String name) {
        return member(name).operations();
    }

    String awaitLeader() {
        return eventually("a leader has a majority")
                .until(
                        () -> names.stream()
                                .map(name -> on(name).status())
                                .filter(status -> status.role() == RaftStatus.Role.LEADER && status.hasMajority())
                                .max(Comparator.comparingLong(RaftStatus::term)),
                        Optional::isPresent)
                .orElseThrow()
                .name();
    }

    String awaitFollower() {
        return except(awaitLeader()).get(0);
    }

    void awaitStatus(String name, String condition, Predicate<RaftStatus> matches) {
        eventually(name + " " + condition).until(() -> on(name).status(), matches);
    }

    void start(String name) {
        try {
            Path hosts = Files.write(directory.resolve(name + ".hosts"), network.hosts(name));
            List<String> options = new ArrayList<>(QUICK_START);
            options.addAll(
                    List.of("-Xmx256m", "-Djdk.net.hosts.file=" + hosts, "-cp", System.getProperty("java.class.path")));
            List<String> arguments = List.of(
                    name,
                    directory.resolve(name).toString(),
                    RaftMemberProcess.JSON.writeValueAsString(network.addresses()));
            members.put(name, new RemoteMember(name, processes, options, arguments));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends SIGKILL to all given members before it waits for any of them. */
    void kill(List<String> victims) {
        victims.forEach(name -> member(name).process().toHandle().destroyForcibly());
        victims.forEach(this::awaitExit);
    }

    /** Sends SIGTERM to all given members before it waits for any of them. */
    void stop(List<String> victims) {
        victims.forEach(name -> processes.terminate(pid(name)));
        victims.forEach(this::awaitExit);
    }

    void pause(String name) {
        processes.pause(pid(name));
    }

    void resume(String name) {
        processes.resume(pid(name));
    }

    /** Returns the lowest index in the names of a member's log segments. */
    long firstLogIndex(String name) {
        try (Stream<Path> files = Files.walk(directory.resolve(name))) {
            return files.map(file -> SEGMENT.matcher(file.getFileName().toString()))
                    .filter(Matcher::lookingAt)
                    .mapToLong(segment -> Long.parseLong(segment.group(1)))
                    .min()
                    .orElse(0);
        } catch (IOException | UncheckedIOException e) {
            return 0; // The member has deleted a file during the walk.
        }
    }

    /** Takes the directory away from a stopped member. */
    void replaceDisk(String name) throws IOException {
        Files.move(
                directory.resolve(name),
                Files.createTempDirectory(directory, "old").resolve(name));
    }

    /** Makes the kernel fail each write of the member to a file. The error is EFBIG, because ENOSPC needs a mount. */
    void fillDisk(String name) throws IOException {
        limitFileSize(name, "0");
    }

    void freeDisk(String name) throws IOException {
        limitFileSize(name, "unlimited");
    }

    private void limitFileSize(String name, String bytes) throws IOException {
        Process prlimit = new ProcessBuilder("prlimit", "--pid=" + pid(name), "--fsize=" + bytes + ":").start();
        assertThat(prlimit.onExit().join().exitValue())
                .as("exit code of prlimit")
                .isZero();
    }

    private void awaitExit(String name) {
        eventually(name + " has ended").until(() -> !member(name).process().isAlive());
    }

    private long pid(String name) {
        return member(name).process().pid();
    }

    @Override
    public void close() {
        processes.close();
        network.close();
    }
}
