package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A Raft cluster with one process for each member. Each member can run any {@link Release}. Network faults and disk
 * faults need Linux, but no privileges.
 */
final class ProcessCluster implements AutoCloseable {

    /* Threads. Only the test thread injects faults. Workers look up the current process of their member. */

    /** A wait may include the start of several JVMs. It ignores typed failures, which any election can cause. */
    private static final Duration MEMBER_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration POLL = Duration.ofMillis(50);

    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)");

    /** The suite spends most of its time starting JVMs. */
    private static final List<String> QUICK_START =
            List.of("-Xmn16m", "-XX:MetaspaceSize=128m", "-XX:+UseTransparentHugePages");

    private final Path directory;
    private final List<String> names;
    private final MemberNetwork network;
    private final Processes processes = new Processes();
    private final Map<String, RemoteMember> members = new ConcurrentHashMap<>();

    /** Starts founders of the current build on a network whose links can fail. */
    ProcessCluster(Path directory, String... names) {
        this(directory, MemberNetwork.withProxies(names));
        startAll(Release.current());
    }

    /** Creates a cluster whose members are all stopped. Closing it also closes the network. */
    ProcessCluster(Path directory, MemberNetwork network) {
        ServerAccess.require("Raft members");
        this.directory = directory;
        this.names = network.names();
        this.network = network;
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

    Path directory(String name) {
        return directory.resolve(name);
    }

    /** Returns the members whose process is alive. */
    List<String> running() {
        return names.stream()
                .filter(name ->
                        members.containsKey(name) && member(name).process().isAlive())
                .toList();
    }

    String awaitLeader() {
        return eventually("a leader has a majority")
                .atMost(MEMBER_TIMEOUT)
                .pollInterval(POLL)
                .ignoreExceptionsInstanceOf(SyncException.class)
                .until(
                        () -> running().stream()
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
        eventually(name + " " + condition)
                .atMost(MEMBER_TIMEOUT)
                .pollInterval(POLL)
                .ignoreExceptionsInstanceOf(SyncException.class)
                .until(() -> on(name).status(), matches);
    }

    /** Starts a member on the release of its last start. Its first start uses the current build. */
    void start(String name) {
        start(name, members.containsKey(name) ? member(name).release() : Release.current());
    }

    void startAll(Release release) {
        names.forEach(name -> start(name, release));
    }

    void start(String name, Release release) {
        start(name, release, names);
    }

    /** Starts a member whose settings list the given voters. Without voters, it is a lone node without an address. */
    void start(String name, Release release, List<String> voters) {
        Map<String, String> addresses = new TreeMap<>(network.addresses());
        addresses.keySet().retainAll(voters);
        try {
            Path hosts = Files.write(directory.resolve(name + ".hosts"), network.hosts(name));
            List<String> options = new ArrayList<>(QUICK_START);
            options.addAll(List.of("-Xmx256m", "-Djdk.net.hosts.file=" + hosts, "-cp", release.classPath()));
            List<String> arguments = List.of(
                    name,
                    directory(name).toString(),
                    addresses.entrySet().stream().map(Object::toString).collect(Collectors.joining(",")));
            members.put(name, new RemoteMember(name, release, processes, options, arguments));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops a member gracefully, starts it on a release and waits until it has caught up. */
    void restart(String name, Release release) {
        stop(List.of(name));
        start(name, release);
        awaitStatus(name, "is ready", RaftStatus::ready);
    }

    /** Starts the first member as a lone node without an address, and adds the others as the manual describes. */
    void growFromOneNode(Release release) {
        String founder = names.get(0);
        start(founder, release, List.of());
        awaitStatus(founder, "is ready", RaftStatus::ready);
        stop(List.of(founder));
        start(founder, release, List.of(founder));
        // Release 7b9415ca can hang if another node connects while the founder changes its address.
        awaitStatus(founder, "is ready", RaftStatus::ready);
        for (String added : except(founder)) {
            start(added, release, names.subList(0, names.indexOf(added) + 1));
            String address = Objects.requireNonNull(network.addresses().get(added));
            eventually(added + " is added")
                    .atMost(MEMBER_TIMEOUT)
                    .pollInterval(POLL)
                    .ignoreExceptionsInstanceOf(SyncException.class)
                    .untilAsserted(() -> on(founder).addMember(added, address));
            awaitStatus(added, "is ready", RaftStatus::ready);
        }
    }

    /** Sends SIGKILL to all given members before it waits for any of them. */
    void kill(List<String> victims) {
        victims.forEach(name -> member(name).process().toHandle().destroyForcibly());
        victims.forEach(this::awaitExit);
    }

    /** Sends SIGTERM to all given members before it waits for any of them. */
    void stop(List<String> victims) {
        victims.forEach(name -> member(name).process().toHandle().destroy());
        victims.forEach(this::awaitExit);
    }

    void pause(String name) {
        processes.pause(pid(name));
    }

    void resume(String name) {
        processes.resume(pid(name));
    }

    /** Appends to the log until the given members have purged all entries that they have applied so far. */
    void purgeLogs(List<String> purging) {
        MemberOperations writer = on(purging.get(0));
        eventually("a write succeeds")
                .atMost(MEMBER_TIMEOUT)
                .pollInterval(POLL)
                .ignoreExceptionsInstanceOf(SyncException.class)
                .untilAsserted(() -> writer.pad(0));
        long applied = writer.status().appliedIndex();
        eventually(purging + " have purged entry " + applied)
                .atMost(MEMBER_TIMEOUT)
                .pollInterval(POLL)
                .ignoreExceptionsInstanceOf(SyncException.class)
                .until(() -> {
                    writer.pad(RaftMemberProcess.SNAPSHOT_THRESHOLD_BYTES);
                    return purging.stream().allMatch(member -> firstLogIndex(member) > applied);
                });
    }

    /** Returns the lowest index in the names of a member's log segments. */
    long firstLogIndex(String name) {
        try (Stream<Path> files = Files.walk(directory(name))) {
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
        Files.move(directory(name), Files.createTempDirectory(directory, "old").resolve(name));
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
        eventually(name + " has ended")
                .atMost(MEMBER_TIMEOUT)
                .pollInterval(POLL)
                .until(() -> !member(name).process().isAlive());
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
