package io.distsync.soak;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Runs random actions on a node at a limited rate and keeps recently opened resources open. During a burst, the
 * workers of all nodes update one state without a pause instead.
 */
final class Worker implements Runnable, DeferredCloser {

    /*
     * Threads. Only the worker's thread accesses the open resources. Other threads request the stop and read busySince.
     */

    private static final int MAX_OPEN_RESOURCES = 6;
    private static final Duration BURST = Duration.ofMillis(500);
    private static final Duration BURST_PERIOD = Duration.ofSeconds(5);

    /** An action and its relative frequency. */
    record Action(int weight, RunContext.Step step) {}

    private final RunContext context;
    private final String name;
    private final Random random;
    private final BasketRecipe basket;
    private final List<Action> actions = new ArrayList<>();
    private final int weights;
    private final Deque<Opened> openResources = new ArrayDeque<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Thread thread;
    private volatile long busySince = System.nanoTime();

    Worker(RunContext context, Node node, String name, Random random) {
        this.context = context;
        this.name = name;
        this.random = random;
        basket = node.basket();
        actions.addAll(new StateWorkload(context, node, random, this).actions());
        actions.addAll(new MapWorkload(context, node, random, this).actions());
        actions.addAll(new CoordinationWorkload(context, node, random, this).actions());
        node.recipes().forEach(recipe -> actions.addAll(recipe.actions(random, this)));
        weights = actions.stream().mapToInt(Action::weight).sum();
        thread = new Thread(this, "soak-" + name);
    }

    void start() {
        thread.start();
    }

    void stop() {
        stopped.countDown();
    }

    boolean join(long millis) throws InterruptedException {
        thread.join(millis);
        return !thread.isAlive();
    }

    Duration busyFor() {
        return thread.isAlive() ? Duration.ofNanos(System.nanoTime() - busySince) : Duration.ZERO;
    }

    String stack() {
        return Arrays.stream(thread.getStackTrace())
                .limit(16)
                .map(frame -> "\n    at " + frame)
                .collect(Collectors.joining());
    }

    /** Closes the resource when newer resources displace it or the worker stops. */
    @Override
    public void closeLater(Opened opened) {
        openResources.add(opened);
    }

    @Override
    public void run() {
        try {
            while (!stopped.await(isBurst() ? 0 : pause(), TimeUnit.MICROSECONDS)) {
                busySince = System.nanoTime();
                if (isBurst()) {
                    basket.update("contended update in place", random);
                } else {
                    choose().step().run();
                }
                if (openResources.size() > MAX_OPEN_RESOURCES) {
                    closeOldest();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            while (!openResources.isEmpty()) {
                busySince = System.nanoTime();
                closeOldest();
            }
        }
    }

    /** All workers read the same clock, so their bursts coincide. */
    private static boolean isBurst() {
        return Math.floorMod(System.nanoTime(), BURST_PERIOD.toNanos()) < BURST.toNanos();
    }

    /** Returns a pause in microseconds, with jitter so that workers do not run in lockstep. */
    private long pause() {
        long mean = TimeUnit.SECONDS.toMicros(1) / context.plan().actions();
        return mean / 2 + (long) (random.nextDouble() * mean);
    }

    private Action choose() {
        int dice = random.nextInt(weights);
        for (Action action : actions) {
            dice -= action.weight();
            if (dice < 0) {
                return action;
            }
        }
        throw new AssertionError(dice);
    }

    private void closeOldest() {
        Opened oldest = openResources.poll();
        try {
            Objects.requireNonNull(oldest).close();
            context.operations().add("close");
        } catch (Exception e) {
            context.violations().report("close", e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
