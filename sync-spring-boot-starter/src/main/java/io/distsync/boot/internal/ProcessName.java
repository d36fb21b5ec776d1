package io.distsync.boot.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.springframework.core.env.Environment;

/** Names this process as the owner of locks and other leased resources. */
public final class ProcessName {

    private ProcessName() {}

    /**
     * Returns the name under which other nodes see this process. The name includes the host, because processes in
     * containers often have the same process id.
     */
    public static String of(Environment environment) {
        String host = host(environment);
        return application(environment)
                + (host.isEmpty() ? "" : "@" + host)
                + ":" + ProcessHandle.current().pid();
    }

    /** Returns the name of the host, or an empty string if it is unknown. */
    public static String host(Environment environment) {
        return Stream.of("HOSTNAME", "COMPUTERNAME")
                .map(variable -> environment.getProperty(variable, "").strip())
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElseGet(() -> Host.NAME);
    }

    /** Returns the name of the application. */
    public static String application(Environment environment) {
        return environment.getProperty("spring.application.name", "application");
    }

    /** Asks the operating system once. {@code InetAddress.getLocalHost()} would resolve the name, which can take seconds. */
    private static final class Host {

        static final String NAME = read();

        private static String read() {
            Path linux = Path.of("/proc/sys/kernel/hostname");
            try (InputStream name = Files.isReadable(linux)
                    ? Files.newInputStream(linux)
                    : new ProcessBuilder("/bin/hostname").start().getInputStream()) {
                return new String(name.readAllBytes(), StandardCharsets.UTF_8).strip();
            } catch (IOException unknown) {
                return "";
            }
        }
    }
}
