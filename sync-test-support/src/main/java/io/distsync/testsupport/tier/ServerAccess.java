package io.distsync.testsupport.tier;

/** Keeps {@code mvn test} free of servers. Every class that starts a server calls this check first. */
public final class ServerAccess {

    /** The build sets this to {@code false} for the tests that run without servers. */
    private static final String ALLOWED = "sync.test.servers";

    private ServerAccess() {}

    /**
     * Fails a test that starts a server without the annotation for it.
     *
     * @param server the name of the server, for the message
     * @throws IllegalStateException during {@code mvn test}
     */
    public static void require(String server) {
        if ("false".equals(System.getProperty(ALLOWED))) {
            throw new IllegalStateException(
                    "'mvn test' starts no servers, but this test needs " + server + ": annotate it with @ServerTest");
        }
    }
}
