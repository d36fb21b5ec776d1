package io.distsync.boot.autoconfigure;

import org.springframework.core.env.Environment;

/** Names this process as the owner of locks and other leased resources. The class is internal to the starter. */
public final class ProcessName {

    private ProcessName() {}

    /**
     * Returns the name under which other nodes see this process. The name includes the host, because processes in
     * containers often have the same process id.
     */
    public static String of(Environment environment) {
        String host = environment.getProperty("HOSTNAME", environment.getProperty("COMPUTERNAME", ""));
        return environment.getProperty("spring.application.name", "application")
                + (host.isEmpty() ? "" : "@" + host)
                + ":" + ProcessHandle.current().pid();
    }
}
