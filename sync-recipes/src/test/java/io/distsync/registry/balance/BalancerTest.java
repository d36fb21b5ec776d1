package io.distsync.registry.balance;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.registry.InstanceStatus;
import io.distsync.registry.ServiceInstance;
import io.distsync.time.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class BalancerTest {

    private static final Duration BASE = Duration.ofSeconds(30);

    private final VirtualTime time = new VirtualTime();
    private final List<ServiceInstance> four = Fleet.of(4);
    private final AtomicReference<List<ServiceInstance>> instances = new AtomicReference<>(four);
    private final Balancer balancer = balancer(OutlierOptions.defaults());

    private Balancer balancer(OutlierOptions options) {
        return Balancer.of(instances::get, LoadBalancer.roundRobin(), options, time);
    }

    @Test
    @DisplayName("R33: a change of the instances takes effect on the next call")
    void changeOfInstances() {
        instances.set(List.of(four.get(2)));
        assertThat(chosen(balancer)).containsExactly("i2");
        instances.set(List.of());
        assertThat(balancer.choose()).isNull();
        assertThat(balancer.choose("key")).isNull();
        assertThat(balancer.begin()).isEmpty();
        instances.set(List.of(four.get(0), four.get(1).withStatus(InstanceStatus.DRAINING)));
        assertThat(chosen(balancer)).containsExactly("i0");
    }

    @Test
    @DisplayName("R33: concurrent choices never return an instance that was removed before the call")
    void changesWhileThreadsChoose() throws Exception {
        // Each list holds one generation of instances. A choice may use a list that is replaced during the call.
        AtomicReference<List<ServiceInstance>> generation = new AtomicReference<>(generation(0));
        AtomicLong begun = new AtomicLong();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Balancer shared = Balancer.of(generation::get, LoadBalancer.weightedRoundRobin());
        List<Thread> threads = IntStream.range(0, 4)
                .mapToObj(i -> new Thread(() -> {
                    while (begun.get() < 500) {
                        long before = begun.get();
                        ServiceInstance instance = Objects.requireNonNull(shared.choose());
                        assertThat(Long.parseLong(instance.pool())).isBetween(before - 1, begun.get() + 1);
                    }
                }))
                .toList();
        threads.forEach(thread -> thread.setUncaughtExceptionHandler((same, e) -> failure.set(e)));
        threads.forEach(Thread::start);
        while (begun.get() < 500) {
            generation.set(generation(begun.incrementAndGet()));
        }
        for (Thread thread : threads) {
            thread.join(BOUND.toMillis());
        }
        assertThat(failure).hasNullValue();
    }

    @Test
    void callEndsWithItsFuture() {
        Balancer strict = balancer(
                OutlierOptions.defaults().withConsecutiveFailures(1).withFailures(IOException.class::isInstance));
        CompletableFuture<String> reply = new CompletableFuture<>();
        CompletableFuture<String> result = strict.call(instance -> reply.thenApply(String::trim));
        assertThat(strict.ejections()).isEmpty();

        reply.completeExceptionally(new IOException("reset"));

        assertThat(result).isCompletedExceptionally();
        assertThat(strict.ejections()).hasSize(1);
    }

    private static List<ServiceInstance> generation(long number) {
        return Stream.of(Fleet.instance("a").withWeight(2), Fleet.instance("b"))
                .map(instance -> instance.withPool(Long.toString(number)))
                .toList();
    }

    @Test
    @DisplayName("R29: consecutive failures eject an instance until its ejection time has passed")
    void ejectedAndReturned() {
        fail(balancer, "i1", 4);
        assertThat(chosen(balancer)).hasSize(4);
        fail(balancer, "i1", 1);
        assertThat(chosen(balancer)).containsExactlyInAnyOrder("i0", "i2", "i3");
        assertThat(balancer.ejections())
                .containsExactly(new Ejection("i1", time.instant().plus(BASE), 1));

        time.advance(BASE.minusNanos(1));
        assertThat(chosen(balancer)).doesNotContain("i1");
        time.advance(Duration.ofNanos(1));
        assertThat(chosen(balancer)).hasSize(4);
        assertThat(balancer.ejections()).isEmpty();
    }

    @Test
    @DisplayName("R29: a success between failures prevents the ejection")
    void successBetween() {
        for (int i = 0; i < 10; i++) {
            fail(balancer, "i1", 4);
            attempt(balancer, "i1").succeeded();
        }
        assertThat(balancer.ejections()).isEmpty();
    }

    @Test
    @DisplayName("R29: repeated ejections grow longer, up to the maximum, until earlier ejections are forgotten")
    void longerEachTime() {
        for (int times : new int[] {1, 2, 3}) {
            fail(balancer, "i1", 5);
            RemainingEjection ejection = ejection(balancer);
            assertThat(ejection.duration()).isEqualTo(BASE.multipliedBy(times));
            time.advance(ejection.duration());
        }
        time.advance(BASE.multipliedBy(2));
        fail(balancer, "i1", 5);
        assertThat(ejection(balancer).duration()).isEqualTo(BASE.multipliedBy(2));
    }

    @Test
    @DisplayName("R29: outcomes of calls that began before an ejection neither extend nor end it")
    void lateOutcomes() {
        List<Attempt> failing =
                IntStream.range(0, 9).mapToObj(i -> attempt(balancer, "i1")).toList();
        Attempt succeeding = attempt(balancer, "i1");
        fail(balancer, "i1", 5);
        failing.forEach(Attempt::failed);
        succeeding.succeeded();
        assertThat(ejection(balancer).duration()).isEqualTo(BASE);
        time.advance(BASE);
        fail(balancer, "i1", 4);
        assertThat(balancer.ejections()).isEmpty();
    }

    @Test
    @DisplayName("R30: at most the configured percentage of instances is ejected at a time")
    void ejectionsAreLimited() {
        for (String id : List.of("i0", "i1", "i2", "i3")) {
            fail(balancer, id, 5);
        }
        assertThat(ejected(balancer)).containsExactly("i0", "i1");
        assertThat(chosen(balancer)).containsExactlyInAnyOrder("i2", "i3");

        time.advance(BASE);
        fail(balancer, "i2", 1);
        assertThat(ejected(balancer)).containsExactly("i2"); // i2 still fails and the limit allows it
    }

    @Test
    @DisplayName("R30: ejected instances that are also down do not count against the limit")
    void ejectedAndDown() {
        fail(balancer, "i0", 5);
        fail(balancer, "i1", 5);
        instances.set(Fleet.of(6).stream()
                .map(each -> ejected(balancer).contains(each.id()) ? each.withStatus(InstanceStatus.DOWN) : each)
                .toList());
        fail(balancer, "i2", 5);
        assertThat(chosen(balancer)).containsExactlyInAnyOrder("i3", "i4", "i5");
    }

    @Test
    @DisplayName("R30: one instance may be ejected even above the percentage, unless it is the only instance")
    void onlyInstanceIsNeverEjected() {
        Balancer limited = balancer(OutlierOptions.defaults().withMaximumEjectedPercent(10));
        fail(limited, "i0", 5);
        fail(limited, "i1", 5);
        assertThat(ejected(limited)).containsExactly("i0");

        instances.set(four.subList(3, 4));
        fail(limited, "i3", 50);
        assertThat(limited.ejections()).isEmpty();
        assertThat(chosen(limited)).containsExactly("i3");
    }

    @Test
    @DisplayName("R30: a percentage of 0 disables ejection")
    void zeroPercentDisablesEjection() {
        Balancer neverEjecting = balancer(OutlierOptions.defaults().withMaximumEjectedPercent(0));
        fail(neverEjecting, "i0", 100);
        assertThat(chosen(neverEjecting)).hasSize(4);
    }

    @Test
    @DisplayName("R30: ejections are ignored if all eligible instances are ejected; down instances stay excluded")
    void allEjected() {
        fail(balancer, "i0", 5);
        fail(balancer, "i1", 5);
        instances.set(List.of(
                four.get(0),
                four.get(1),
                four.get(2).withStatus(InstanceStatus.DOWN),
                four.get(3).withWeight(0)));
        assertThat(chosen(balancer)).containsExactlyInAnyOrder("i0", "i1");
        assertThat(ejected(balancer)).containsExactly("i0", "i1");

        instances.set(four);
        assertThat(chosen(balancer)).containsExactlyInAnyOrder("i2", "i3");
    }

    @Test
    @DisplayName("R31: the failure history of a removed instance is dropped")
    void removedInstanceIsForgotten() {
        Attempt late = attempt(balancer, "i1");
        fail(balancer, "i1", 5);
        fail(balancer, "i2", 4);
        instances.set(List.of(four.get(0), four.get(3)));
        assertThat(chosen(balancer)).hasSize(2);
        assertThat(balancer.ejections()).isEmpty();
        late.failed();

        instances.set(List.copyOf(four));
        assertThat(chosen(balancer)).hasSize(4);
        fail(balancer, "i1", 4);
        fail(balancer, "i2", 4);
        assertThat(balancer.ejections()).isEmpty();
    }

    @Test
    @DisplayName("R34: a running call counts as a job, and its exception propagates and counts as a failure")
    void call() {
        instances.set(four.subList(0, 2));
        for (int i = 0; i < 10; i++) {
            assertThatThrownBy(() -> balancer.call(instance -> {
                        assertThat(balancer.jobCounts().of(instance).getAsInt()).isEqualTo(1);
                        if (instance.id().equals("i1")) {
                            throw new IOException("refused");
                        }
                        throw new ApplicationException();
                    }))
                    .isInstanceOfAny(IOException.class, ApplicationException.class);
        }
        assertThat(balancer.jobCounts().total()).isZero();
        assertThat(balancer.ejections()).hasSize(1);
    }

    @Test
    @DisplayName("R34: an exception that the failure predicate does not match counts as a response")
    void unmatchedExceptionIsNotAFailure() {
        Balancer lenient = balancer(OutlierOptions.defaults().withFailures(e -> e instanceof IOException));
        for (int i = 0; i < 100; i++) {
            assertThatThrownBy(() -> lenient.call(instance -> {
                        throw new ApplicationException();
                    }))
                    .isInstanceOf(ApplicationException.class);
        }
        assertThat(lenient.ejections()).isEmpty();
        fail(lenient, "i1", 4);
        try (Attempt withoutOutcome = attempt(lenient, "i1")) {
            assertThat(withoutOutcome.instance().id()).isEqualTo("i1");
        }
        fail(lenient, "i1", 1);
        assertThat(ejected(lenient)).containsExactly("i1"); // close() alone records no outcome
    }

    @Test
    @DisplayName("R34: if the failure predicate throws, the call's exception propagates and counts as a failure")
    void throwingFailurePredicate() {
        IllegalStateException failure = new IllegalStateException("predicate failed");
        Balancer strict =
                balancer(OutlierOptions.defaults().withConsecutiveFailures(1).withFailures(e -> {
                    throw failure;
                }));
        assertThatThrownBy(() -> strict.call(instance -> {
                    throw new IOException("refused");
                }))
                .isInstanceOf(IOException.class)
                .hasSuppressedException(failure);
        assertThat(strict.ejections()).hasSize(1);
        assertThat(strict.jobCounts().total()).isZero();
    }

    @Test
    @DisplayName("R34: an attempt ends once")
    void attemptEndsOnce() {
        for (int i = 0; i < 10; i++) {
            Attempt attempt = attempt(balancer, "i1");
            attempt.succeeded();
            attempt.failed();
            attempt.close();
        }
        assertThat(balancer.jobCounts().total()).isZero();
        assertThat(balancer.ejections()).isEmpty();
    }

    @Test
    @DisplayName("R34: a call does not run if no instance is available")
    void noInstanceToCall() {
        instances.set(List.of());
        assertThatThrownBy(() -> balancer.call("key", instance -> {
                    throw new AssertionError("called");
                }))
                .isInstanceOf(NoInstanceException.class);
    }

    @Test
    @DisplayName("R28: the job of a crashed instance counts until the call ends")
    void crashInMidJob() {
        JobCounts counts = JobCounts.inProcess();
        Balancer least =
                Balancer.of(instances::get, LoadBalancer.leastConnections(counts), OutlierOptions.defaults(), time);
        assertThatThrownBy(() -> least.call(instance -> {
                    instances.set(four.stream()
                            .filter(each -> !each.id().equals(instance.id()))
                            .toList());
                    assertThat(least.choose()).isNotEqualTo(instance);
                    assertThat(counts.of(instance).getAsInt()).isEqualTo(1);
                    instances.set(List.copyOf(four)); // the instance returns while the call is still open
                    for (int i = 0; i < 50; i++) {
                        assertThat(least.choose()).isNotEqualTo(instance);
                    }
                    throw new IOException("connection reset");
                }))
                .isInstanceOf(IOException.class);
        assertThat(four).allMatch(instance -> counts.of(instance).getAsInt() == 0);
        assertThat(counts.total()).isZero();
    }

    @Test
    void optionsOutOfRangeAreRejected() {
        OutlierOptions options = OutlierOptions.defaults();
        assertThatThrownBy(() -> options.withConsecutiveFailures(0)).hasMessageContaining("0");
        assertThatThrownBy(() -> options.withMaximumEjectedPercent(101)).hasMessageContaining("101");
        assertThatThrownBy(() -> options.withEjection(Duration.ZERO, BASE)).hasMessageContaining("0 s");
        assertThatThrownBy(() -> options.withEjection(BASE, BASE.minusMillis(1)))
                .hasMessageContaining("29.999 s");
        assertThatThrownBy(() -> options.withEjection(BASE, Duration.ofDays(400)))
                .hasMessageContaining("400 d");
    }

    private static final class ApplicationException extends RuntimeException {

        private static final long serialVersionUID = 1L;
    }

    private record RemainingEjection(Duration duration) {}

    private RemainingEjection ejection(Balancer of) {
        assertThat(of.ejections()).hasSize(1);
        return new RemainingEjection(
                Duration.between(time.instant(), of.ejections().get(0).until()));
    }

    private static List<String> ejected(Balancer of) {
        return of.ejections().stream().map(Ejection::instanceId).toList();
    }

    /** Begins an attempt on the given instance, and closes attempts on instances that are chosen before it. */
    private static Attempt attempt(Balancer of, String id) {
        while (true) {
            Attempt attempt = of.begin().orElseThrow();
            if (attempt.instance().id().equals(id)) {
                return attempt;
            }
            attempt.close();
        }
    }

    private static void fail(Balancer of, String id, int times) {
        for (int i = 0; i < times; i++) {
            attempt(of, id).failed();
        }
    }

    private static Set<String> chosen(Balancer of) {
        Set<String> ids = new HashSet<>();
        for (int i = 0; i < 20; i++) {
            ids.add(Objects.requireNonNull(of.choose()).id());
        }
        return ids;
    }
}
