package io.distsync.internal.write;

import io.distsync.internal.call.RetryDelays;
import io.distsync.internal.call.Throttle;
import io.distsync.internal.call.TopicClient;
import io.distsync.internal.context.RequestWindow;
import java.time.Duration;

/**
 * Decides when the next commit, or the next read, of one topic's writes starts. A request costs the store far more than a further key in it,
 * so the gate keeps requests large. Only steps use this class.
 */
final class SendGate implements RequestWindow.WaitingCall {

    private static final int MAX_IN_FLIGHT = 3;

    // A further request starts only beside fewer items in flight than the first number, or if as many as the second
    // wait.
    private static final int FEW_ITEMS = 4;
    private static final int CROWD = 64;

    /** A hold counts ticks, so it also ends if the clock of the service stands still. */
    private static final Duration TICK = Duration.ofMillis(1);

    /** The ticks for which a request waits for callers that are about to join it. */
    static final int HOLD_TICKS = 2;

    private final TopicClient<?> client;
    private final Steps steps;

    private int inFlight;
    private int itemsInFlight;
    private int failures;
    private int heldTicks;
    private boolean isHolding;
    private boolean isTicking;
    private boolean isPaused;
    private boolean waitsForWindow;
    private boolean hasWindow;

    SendGate(TopicClient<?> client, Steps steps) {
        this.client = client;
        this.steps = steps;
    }

    /**
     * Returns whether a request may start. Otherwise, a step follows when that may have changed.
     *
     * @param first the write that leads the request
     * @param waiting the number of writes or keys that wait for a request
     * @param holdTicks the time for which further ones are worth waiting for, or 0
     */
    boolean opens(Write<?> first, int waiting, int holdTicks) {
        if (isPaused || !client.isRemote()) {
            return !isPaused; // In local mode, waking a caller costs more than its commit.
        }
        if (inFlight == MAX_IN_FLIGHT || (itemsInFlight >= FEW_ITEMS && waiting < CROWD)) {
            return false;
        }
        if (heldTicks < holdTicks && waiting < CROWD && !hasWindow) {
            hold();
            return false;
        }
        Throttle throttle = client.throttle();
        if (throttle != null && inFlight > 0 && throttle.isBusy()) {
            return false;
        }
        if (throttle == null
                || hasWindow
                || throttle.goesAhead(first.requestsLock, first.hasUsedStore && inFlight == 0)) {
            return true;
        }
        waitsForWindow = waitsForWindow || !throttle.enterWrite(this, first.requestsLock);
        return !waitsForWindow;
    }

    private void hold() {
        isHolding = true;
        if (!isTicking) {
            isTicking = true;
            steps.after(TICK, () -> {
                isTicking = false;
                heldTicks = isHolding ? heldTicks + 1 : 0;
                isHolding = false;
            });
        }
    }

    @Override
    public void onRoom(RequestWindow.Slot reserved) {
        reserved.release();
        steps.step(() -> {
            waitsForWindow = false;
            hasWindow = true;
        });
    }

    /** Gives up the room in the window that a step has not used. */
    void onStepEnd() {
        hasWindow = false;
    }

    boolean isCrowded() {
        return itemsInFlight >= FEW_ITEMS;
    }

    boolean isIdle() {
        return inFlight == 0;
    }

    void onSend(int items) {
        inFlight++;
        itemsInFlight += items;
        heldTicks = 0;
        isHolding = false;
        hasWindow = false;
    }

    void onEnd(int items) {
        inFlight--;
        itemsInFlight -= items;
    }

    void onReply() {
        client.recordReply();
        failures = 0;
    }

    /** Closes the gate for a while after a failure that may pass, and returns that time. */
    Duration pauseAfter(Throwable failure) {
        client.recordFailure(failure);
        Duration delay = RetryDelays.afterOutage(++failures);
        if (!isPaused) {
            isPaused = true;
            steps.after(delay, () -> isPaused = false);
        }
        return delay;
    }
}
