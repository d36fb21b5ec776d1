import io.distsync.boot.SyncJob
import io.distsync.boot.autoconfigure.SyncAutoConfiguration
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration
import io.distsync.job.JobRun
import io.distsync.job.SyncJobs
import java.io.IOException
import java.util.concurrent.CountDownLatch
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.flow
import org.aopalliance.intercept.MethodInterceptor
import org.springframework.aop.framework.ProxyFactory
import org.springframework.boot.autoconfigure.ImportAutoConfiguration
import org.springframework.context.annotation.AnnotationConfigApplicationContext
import org.springframework.context.annotation.Bean

val cancelled = CountDownLatch(1)

class Plain {

    @SyncJob(name = "private", cron = SyncJob.MANUAL)
    @SyncJob(name = "repeated", cron = SyncJob.MANUAL)
    private suspend fun succeed() = delay(1)

    @SyncJob(name = "failing", cron = SyncJob.MANUAL)
    internal suspend fun fail() {
        delay(1)
        throw IOException("no mail")
    }

    @SyncJob(name = "flow", cron = SyncJob.MANUAL)
    fun stream(run: JobRun) = flow {
        emit(1)
        run.skip("collected")
    }

    @SyncJob(name = "slow", cron = SyncJob.MANUAL, timeLimit = "1s")
    suspend fun hang() {
        try {
            awaitCancellation()
        } finally {
            cancelled.countDown()
        }
    }
}

open class Proxied {

    @SyncJob(name = "proxied", cron = SyncJob.MANUAL)
    open suspend fun skip(run: JobRun) {
        delay(1)
        run.skip("resumed")
    }

    @SyncJob(name = "proxied-failing", cron = SyncJob.MANUAL)
    open suspend fun fail() {
        delay(1)
        throw IOException("no mail")
    }
}

@ImportAutoConfiguration(SyncAutoConfiguration::class, SyncJobsAutoConfiguration::class)
class Application {

    @Bean
    fun proxied() = ProxyFactory(Proxied()).apply { addAdvice(MethodInterceptor { it.proceed() }) }.proxy as Proxied
}

fun main() {
    System.setProperty("sync.mode", "local")
    AnnotationConfigApplicationContext(Application::class.java, Plain::class.java).use { context ->
        val jobs = context.getBean(SyncJobs::class.java)
        for (job in jobs.status()) {
            jobs.trigger(job.name())
            jobs.whenIdle().join()
            jobs.history(job.name()).forEach { println("[${it.job()}] ${it.outcome()} ${it.detail()}") }
        }
        cancelled.await()
    }
}
