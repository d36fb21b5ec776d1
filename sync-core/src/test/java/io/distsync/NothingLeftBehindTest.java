package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NothingLeftBehindTest {

    @Test
    void threadOutsideTheGroupOfTheTestCountsUntilItEnds() throws InterruptedException {
        CompletableFuture<Void> end = new CompletableFuture<>();
        Thread leaked = new Thread(Thread.currentThread().getThreadGroup().getParent(), end::join, "distsync-leaked");
        leaked.start();
        try {
            assertThat(NothingLeftBehind.libraryThreads()).contains(leaked).doesNotContain(Thread.currentThread());
        } finally {
            end.complete(null);
            leaked.join();
        }
        assertThat(NothingLeftBehind.libraryThreads()).doesNotContain(leaked);
    }
}
