package io.distsync.soak;

import io.distsync.testsupport.net.FaultProxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;

/** The faults and the planned operations of the store. Each cycle runs every one of them once, in random order. */
final class Disruptions {

    /* Threads. One thread at a time runs them. */

    private record Disruption(String name, EventCounts counts, Runnable action) {}

    private final RunContext context;
    private final List<FaultProxy> proxies;
    private final Random random;
    private final List<Disruption> all = new ArrayList<>();
    private final List<Disruption> next = new ArrayList<>();

    Disruptions(RunContext context, Random random) {
        this.context = context;
        this.proxies = context.store().proxies();
        this.random = random;
        fault("connections of one node are cut", () -> anyProxy().cut());
        fault("all connections are cut", () -> proxies.forEach(FaultProxy::cut));
        fault("requests are lost", () -> anyProxy().loseRequests(1 + random.nextInt(3)));
        fault("replies are lost", () -> anyProxy().loseReplies(1 + random.nextInt(3)));
        fault("connections of one node are half-open", this::hold);
        fault("replies are slow", this::delay);
        context.store().addTo(this);
    }

    /** Adds a fault. The action also repairs it. */
    void fault(String name, Runnable action) {
        all.add(new Disruption(name, context.faults(), action));
    }

    /** Adds a procedure from the manual. */
    void procedure(String name, Runnable action) {
        all.add(new Disruption(name, context.procedures(), action));
    }

    void runNext() {
        if (next.isEmpty()) {
            next.addAll(all);
            Collections.shuffle(next, random);
        }
        Disruption disruption = next.remove(0);
        disruption.action().run();
        disruption.counts().add(disruption.name());
    }

    Random random() {
        return random;
    }

    /** Waits until the condition holds, and reports a violation if it never does. */
    void await(String what, BooleanSupplier condition) {
        context.eventually(what, condition);
    }

    FaultProxy anyProxy() {
        return proxies.get(random.nextInt(proxies.size()));
    }

    /** Pauses for a random time of roughly {@code millis}, or less in a short run. */
    void pauseAbout(int millis) {
        long most = Math.min(millis, 1 + context.plan().length().toMillis() / 20);
        RunContext.pause(Duration.ofMillis(most / 4 + random.nextInt((int) most)));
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
}
