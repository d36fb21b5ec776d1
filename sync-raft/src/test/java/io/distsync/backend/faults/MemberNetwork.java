package io.distsync.backend.faults;

import io.distsync.testsupport.net.FaultProxy;
import io.distsync.testsupport.net.Ports;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The network between member processes, with one {@link FaultProxy} for each caller and target. All members must use
 * the same addresses. Each member therefore has its own hosts file, which resolves the other members to the loopback
 * address of its proxies.
 */
final class MemberNetwork implements AutoCloseable {

    private record Link(String from, String to, FaultProxy proxy) {}

    private final List<String> names;
    private final boolean proxied;
    private final Map<String, String> addresses = new TreeMap<>();
    private final List<Link> links = new ArrayList<>();

    private MemberNetwork(List<String> names, boolean proxied) {
        this.names = names;
        this.proxied = proxied;
        for (String to : names) {
            int port = Ports.free();
            addresses.put(to, host(to) + ":" + port);
            names.stream()
                    .filter(from -> hasProxy(from, to))
                    .forEach(from -> links.add(new Link(
                            from, to, FaultProxy.between(new InetSocketAddress(ip(from, to), port), port))));
        }
    }

    /** Returns a network whose links can fail. It needs several loopback addresses, which only Linux offers by default. */
    static MemberNetwork withProxies(String... names) {
        return new MemberNetwork(List.of(names), true);
    }

    /** Returns a network without proxies and faults, which works on every operating system. */
    static MemberNetwork direct(String... names) {
        return new MemberNetwork(List.of(names), false);
    }

    List<String> names() {
        return names;
    }

    Map<String, String> addresses() {
        return addresses;
    }

    /** Returns the lines of a member's hosts file. */
    List<String> hosts(String member) {
        return Stream.concat(
                        Stream.of("127.0.0.1 localhost"), names.stream().map(to -> ip(member, to) + " " + host(to)))
                .toList();
    }

    List<FaultProxy> proxies() {
        return links.stream().map(Link::proxy).toList();
    }

    /** Holds all data between the given members and the others. The data arrives late, after {@link #heal}. */
    void partition(String... side) {
        Set<String> members = Set.of(side);
        hold(link -> members.contains(link.from()) != members.contains(link.to()));
    }

    /** Holds the calls of one member. The others can still call it. */
    void holdCallsFrom(String member) {
        hold(link -> link.from().equals(member));
    }

    /** Holds the calls to one member. It can still call the others. */
    void holdCallsTo(String member) {
        hold(link -> link.to().equals(member));
    }

    void heal() {
        for (FaultProxy proxy : proxies()) {
            proxy.delay(Duration.ZERO);
            proxy.loseRequests(0);
            proxy.loseReplies(0);
            proxy.release();
        }
    }

    private void hold(Predicate<Link> affected) {
        links.stream().filter(affected).forEach(link -> link.proxy().hold());
    }

    private String ip(String from, String to) {
        return "127.0.0." + (hasProxy(from, to) ? 2 + names.indexOf(from) : 1);
    }

    private boolean hasProxy(String from, String to) {
        return proxied && !from.equals(to);
    }

    private static String host(String member) {
        return member + ".raft.test";
    }

    @Override
    public void close() {
        proxies().forEach(FaultProxy::close);
    }
}
