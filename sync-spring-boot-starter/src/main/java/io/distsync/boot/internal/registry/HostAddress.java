package io.distsync.boot.internal.registry;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Comparator;
import java.util.Optional;

/** Determines the address to register if the application does not configure a host. */
@FunctionalInterface
public interface HostAddress {

    /** Returns the host name or IP address at which other services reach this instance. */
    String find();

    /**
     * Returns the first non-loopback IPv4 address of the active interfaces, in index order. Falls back to the address
     * of the local host.
     */
    static String ofThisMachine() {
        try {
            Optional<InetAddress> first = NetworkInterface.networkInterfaces()
                    .filter(HostAddress::isUp)
                    .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                    .findFirst();
            return (first.isPresent() ? first.get() : InetAddress.getLocalHost()).getHostAddress();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot determine the address of this machine; set sync.registry.host", e);
        }
    }

    private static boolean isUp(NetworkInterface each) {
        try {
            return each.isUp();
        } catch (IOException e) {
            return false;
        }
    }
}
