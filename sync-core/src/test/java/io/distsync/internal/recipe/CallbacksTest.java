package io.distsync.internal.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.concurrent.Mailbox;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CallbacksTest {

    private static final Duration BOUND = Duration.ofSeconds(10);

    @Test
    void callbackAfterCloseCanWaitForTheMailboxThatStartedIt() {
        CompletableFuture<Void> returned = new CompletableFuture<>();
        Mailbox mailbox = Mailbox.direct(returned::completeExceptionally);
        Callbacks callbacks = new Callbacks("callbacks");
        callbacks.close();

        mailbox.post(() -> callbacks.run(() -> {
            assertThat(CompletableFuture.runAsync(() -> {}, mailbox::post)).succeedsWithin(BOUND);
            returned.complete(null);
        }));

        assertThat(returned).succeedsWithin(BOUND);
    }
}
