package io.distsync.backend.raft.internal.disk;

import io.distsync.internal.message.Text;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A host and a port. The host stays unresolved, because its IP address may change or may not exist yet. */
public record Address(String host, int port) {

    /** Ratis always listens. A member without peers uses any free loopback port and rejects all calls. */
    public static final Address STANDALONE = new Address("127.0.0.1", 0);

    private static final Pattern SYNTAX =
            Pattern.compile("([A-Za-z0-9._-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}]):([0-9]{1,5})");

    public static Address parse(String text) {
        Matcher matcher = SYNTAX.matcher(text);
        int port = matcher.matches() ? Integer.parseInt(matcher.group(2)) : 0;
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException(
                    "address must be host:port with a port from 1 to 65535, but is '" + Text.printable(text) + "'");
        }
        return new Address(matcher.group(1).toLowerCase(Locale.ROOT), port);
    }

    /** Returns the host of an address in text form. */
    public static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
