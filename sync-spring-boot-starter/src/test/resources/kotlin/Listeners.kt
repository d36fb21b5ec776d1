import io.distsync.SyncService
import io.distsync.Topic
import io.distsync.boot.SyncListener
import io.distsync.boot.autoconfigure.SyncAutoConfiguration
import io.distsync.boot.autoconfigure.SyncConfigurationException
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration
import java.util.concurrent.CompletableFuture
import java.util.concurrent.TimeUnit
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.yield
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration
import org.springframework.boot.test.context.runner.ApplicationContextRunner

data class Price(val item: String, val cents: Int)

class Suspending {
    @SyncListener(topic = "price")
    suspend fun changed(price: Price) = yield()
}

class Blocking {
    val received = CompletableFuture<Price>()

    @SyncListener(topic = "price")
    fun changed(price: Price) = runBlocking<Unit> {
        yield()
        received.complete(price)
    }
}

fun main() {
    val runner = ApplicationContextRunner().withPropertyValues("sync.mode=local")
        .withConfiguration(
            AutoConfigurations.of(
                JacksonAutoConfiguration::class.java,
                SyncAutoConfiguration::class.java,
                SyncListenerAutoConfiguration::class.java,
            ),
        )
    runner.withBean(Suspending::class.java).run { context ->
        val failure = generateSequence(context.startupFailure) { it.cause }.last() as SyncConfigurationException
        println("refused ${failure.message} ${failure.action()}")
    }
    runner.withBean(Blocking::class.java).run { context ->
        context.getBean(SyncService::class.java).send(Topic.of("price", Price::class.java), Price("tea", 5))
        println("received " + context.getBean(Blocking::class.java).received.get(1, TimeUnit.MINUTES))
    }
}
