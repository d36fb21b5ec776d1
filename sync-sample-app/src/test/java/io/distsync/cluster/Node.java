package io.distsync.cluster;

import io.distsync.testsupport.net.Ports;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One node of the sample across its restarts. Thread-safe. No request to the node holds the monitor. */
final class Node {

    /** The only address on which the cluster listens. */
    static final String HOST = "127.0.0.1";

    private static final Duration READ_WITHIN = Duration.ofSeconds(5);
    private static final Duration WRITE_WITHIN = Duration.ofSeconds(14); // less than the page waits
    private static final HttpClient HTTP = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();

    enum Status {
        STARTING,
        RUNNING,
        STOPPING,
        STOPPED,
        KILLED,
        /** The process has ended although the page did not end it. */
        FAILED
    }

    private final String name;
    private final Processes processes;
    private final List<String> arguments;
    private Map<String, String> storeProperties = Map.of();
    private int port = Ports.free();
    private Status status = Status.STARTING;
    private long startedAtMillis;
    private @Nullable Child child;

    Node(String name, Processes processes, List<String> arguments) {
        this.name = name;
        this.processes = processes;
        this.arguments = arguments;
    }

    String name() {
        return name;
    }

    synchronized String url() {
        return "http://" + HOST + ":" + port;
    }

    synchronized long startedAtMillis() {
        return startedAtMillis;
    }

    synchronized void start(Map<String, String> storeProperties) throws IOException {
        this.storeProperties = Map.copyOf(storeProperties);
        restart();
    }

    /** Starts the node unless it is running. It keeps its port if no other program has taken it. */
    synchronized void restart() throws IOException {
        if (isAlive()) {
            return;
        }
        if (!Ports.isFree(port)) {
            port = Ports.free();
        }
        Map<String, String> properties = new HashMap<>(storeProperties);
        properties.put("server.address", HOST);
        properties.put("server.port", Integer.toString(port));
        properties.put("sample.host", HOST);
        properties.put("sample.node", name);
        properties.put("sample.report.duration", "28s"); // The visitor nearly always finds a run to interrupt.
        properties.put("spring.main.banner-mode", "off");
        properties.put("spring.docker.compose.enabled", "false");
        properties.put("logging.config", "classpath:logback-of-spring-boot.xml");
        child = processes.start("node-" + name, NodeMain.class, properties, arguments);
        startedAtMillis = System.currentTimeMillis();
        status = Status.STARTING;
    }

    /** Begins an orderly shutdown, in which the node hands over its work. */
    synchronized void stop() {
        if (child != null && isAlive()) {
            status = Status.STOPPING;
            child.stop();
        }
    }

    /** Ends the process as a crash would. */
    synchronized void kill() {
        if (child != null && isAlive()) {
            status = Status.KILLED;
            child.awaitEnd(Duration.ZERO);
        }
    }

    /** Returns the status, after asking a starting node whether it has started. */
    Status probe() {
        boolean started =
                status() == Status.STARTING && get("/actuator/health/liveness").isPresent();
        synchronized (this) {
            if (started && status == Status.STARTING) {
                status = Status.RUNNING;
            }
            return status();
        }
    }

    private synchronized Status status() {
        if (child == null || isAlive()) {
            return status;
        }
        return switch (status) {
            case STOPPING -> Status.STOPPED;
            case KILLED -> Status.KILLED;
            default -> Status.FAILED;
        };
    }

    private synchronized boolean isAlive() {
        return child != null && child.process().isAlive();
    }

    boolean isReady() {
        return probe() == Status.RUNNING && get("/actuator/health/readiness").isPresent();
    }

    /** Describes why the node has {@linkplain Status#FAILED failed}. */
    synchronized Optional<String> failure() {
        return child != null && status() == Status.FAILED
                ? Optional.of(
                        "Node " + name + " ended with status " + child.process().exitValue() + ". " + lastOutput())
                : Optional.empty();
    }

    synchronized String lastOutput() {
        return child == null ? "" : child.lastOutput();
    }

    /** Returns a resource of the node, or nothing if the node cannot provide it now. */
    Optional<String> get(String path) {
        try {
            HttpResponse<String> response = send("GET", path, READ_WITHIN);
            return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns the node's response.
     *
     * @throws ConnectException if the request was not sent
     */
    HttpResponse<String> post(String path) throws IOException {
        if (probe() != Status.RUNNING) {
            throw new ConnectException("Node " + name + " is not running.");
        }
        return send("POST", path, WRITE_WITHIN);
    }

    private HttpResponse<String> send(String method, String path, Duration timeout) throws IOException {
        if (!isAlive()) {
            throw new ConnectException("Node " + name + " has ended."); // Another program may have the port now.
        }
        HttpRequest request = HttpRequest.newBuilder(URI.create(url() + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(timeout)
                .build();
        try {
            return HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while waiting for node " + name + ".", e);
        }
    }
}
