package io.distsync.backend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.error.BackendUnavailableException;
import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BoundedReadsTest {

    private static final List<?> PAGE = List.of((Object) new byte[] {'P'});

    private final MemoryBudget budget = new MemoryBudget();
    private final VirtualTime time = new VirtualTime();
    private final BoundedReads reads = new BoundedReads(budget, time);
    private final List<Request> inFlight = new ArrayList<>();

    private record Request(long size, long allowance, CompletableFuture<List<?>> reply) {

        void respond() {
            reply.complete(size > allowance ? List.of(new byte[] {'B'}, size) : PAGE);
        }
    }

    @ParameterizedTest(name = "{0} reads of {1} bytes")
    @CsvSource({"10000, 200, 80", "10000, 10000, 85", "100, 400000, 26", "3, 50000000, 4"})
    @DisplayName("F38: reads share round trips as far as their bytes permit, and are charged to the budget")
    void roundTripsDependOnTheBytes(int count, long size, int maxRoundTrips) {
        List<CompletableFuture<List<?>>> results =
                IntStream.range(0, count).mapToObj(i -> read(size)).toList();

        int roundTrips = 0;
        for (; !inFlight.isEmpty(); roundTrips++) {
            long allowed = inFlight.stream().mapToLong(Request::allowance).sum();
            assertThat(budget.used()).isEqualTo(allowed);
            assertThat(allowed).isLessThanOrEqualTo(Math.max(5 << 19, size * 6 / 5));
            roundTrip();
        }

        assertThat(roundTrips).isLessThanOrEqualTo(maxRoundTrips);
        assertThat(results).allMatch(CompletableFuture::isDone);
        assertThat(budget.used()).isZero();
    }

    @Test
    void smallReadOvertakesLargeOnes() {
        IntStream.range(0, 50).forEach(i -> {
            var unused = read(400_000);
        });
        roundTrip();

        CompletableFuture<List<?>> small = read(200);
        roundTrip();

        assertThat(small).isCompletedWithValue(PAGE);
    }

    @Test
    void failedReadsAreRefundedAndOverdueOnesAreNotSent() {
        List<CompletableFuture<List<?>>> results =
                IntStream.range(0, 500).mapToObj(i -> read(200)).toList();
        List<Request> sent = List.copyOf(inFlight);
        time.advance(Duration.ofSeconds(21));

        sent.forEach(request -> request.reply().completeExceptionally(new BackendUnavailableException("lost")));

        assertThat(inFlight).isEqualTo(sent);
        assertThat(results).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(budget.used()).isZero();
    }

    private CompletableFuture<List<?>> read(long size) {
        return reads.read(allowance -> {
                    Request request = new Request(size, allowance, new CompletableFuture<>());
                    inFlight.add(request);
                    return request.reply();
                })
                .toCompletableFuture();
    }

    private void roundTrip() {
        List<Request> sent = List.copyOf(inFlight);
        inFlight.clear();
        sent.forEach(Request::respond);
    }
}
