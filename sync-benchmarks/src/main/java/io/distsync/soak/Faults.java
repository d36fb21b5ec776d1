package io.distsync.soak;

import io.distsync.testsupport.kafka.KafkaProcess;
import io.distsync.testsupport.net.FaultProxy;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/** Injects and repairs faults. Each cycle injects every kind of fault once, in random order. */
final class Faults {

    /* Threads. One thread at a time injects faults. */

    private static final long DISCONNECT_PAUSE_NANOS = Duration.ofMillis(300).toNanos();

    private record Fault(String name, Runnable inject) {}

    private final RunContext context;
    private final RunningNodes runningNodes;
    private final Random random;
    private final List<Fault> all = new ArrayList<>();
    private final List<Fault> next = new ArrayList<>();

    Faults(RunContext context, RunningNodes runningNodes, Random random) {
        this.context = context;
        this.runningNodes = runningNodes;
        this.random = random;
        add("connections of one node are cut", () -> anyProxy().cut());
        add(
                "all connections are cut",
                () -> runningNodes.all().forEach(node -> node.proxy().cut()));
        add("requests are lost", () -> anyProxy().loseRequests(1 + random.nextInt(3)));
        add("replies are lost", () -> anyProxy().loseRepliesTo("EVALSHA", 1 + random.nextInt(3)));
        add("connections of one node are half-open", this::hold);
        add("replies are slow", this::delay);
        add("Redis closes connections", this::killClients);
        add("Redis flushes its scripts", () -> send("SCRIPT", "FLUSH"));
        add("Redis is paused", this::pauseRedis);
        add("Redis is restarted gracefully", this::restartRedis);
        add("Redis is killed and restarted", this::killRedis);
        KafkaProcess kafka = context.servers().kafka();
        if (kafka != null) {
            add("the broker is paused", () -> {
                kafka.pause();
                pauseAbout(5_000);
                kafka.resume();
            });
            add("the broker is restarted gracefully", () -> {
                kafka.stop();
                kafka.start();
            });
            add("the broker is killed and restarted", () -> {
                kafka.kill();
                pauseAbout(3_000);
                kafka.start();
            });
        }
    }

    /** Returns the number of fault kinds. */
    int kinds() {
        return all.size();
    }

    private void add(String name, Runnable inject) {
        all.add(new Fault(name, inject));
    }

    void injectNext() {
        if (next.isEmpty()) {
            next.addAll(all);
            Collections.shuffle(next, random);
        }
        Fault fault = next.remove(0);
        fault.inject().run();
        context.faults().add(fault.name());
    }

    private FaultProxy anyProxy() {
        List<Node> nodes = runningNodes.all();
        return nodes.get(random.nextInt(nodes.size())).proxy();
    }

    private void hold() {
        FaultProxy proxy = anyProxy();
        proxy.hold();
        pauseAbout(6_000);
        proxy.release();
    }

    private void delay() {
        FaultProxy proxy = anyProxy();
        proxy.delay(Duration.ofMillis(20 + random.nextInt(200)));
        pauseAbout(5_000);
        proxy.delay(Duration.ZERO);
    }

    private void killClients() {
        send("CLIENT", "KILL", "TYPE", random.nextBoolean() ? "PUBSUB" : "NORMAL");
    }

    private void pauseRedis() {
        context.servers().redis().pause();
        pauseAbout(6_000);
        context.servers().redis().resume();
    }

    private void restartRedis() {
        send("SHUTDOWN", "NOSAVE");
        context.servers().redis().kill(); // in case the process has not exited yet
        context.servers().redis().start();
    }

    private void killRedis() {
        context.servers().redis().kill();
        if (random.nextBoolean()) {
            pauseAbout(3_000);
        }
        context.servers().redis().start();
    }

    /** Sends a command and tolerates a missing reply, because some commands close the connection. */
    private void send(String... command) {
        try {
            Object unused = context.servers().redis().call(command);
        } catch (UncheckedIOException e) {
            LockSupport.parkNanos(DISCONNECT_PAUSE_NANOS);
        }
    }

    /** Pauses for a random time of roughly {@code millis}, or less in a short run. */
    private void pauseAbout(int millis) {
        long most = Math.min(millis, 1 + context.plan().length().toMillis() / 20);
        LockSupport.parkNanos(
                Duration.ofMillis(most / 4 + random.nextInt((int) most)).toNanos());
    }
}
