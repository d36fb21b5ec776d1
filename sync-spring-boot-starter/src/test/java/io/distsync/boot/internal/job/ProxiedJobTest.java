package io.distsync.boot.internal.job;

import static io.distsync.boot.internal.job.JobApplications.trigger;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import io.distsync.boot.SyncJob;
import io.distsync.boot.autoconfigure.job.JobTransactions;
import io.distsync.job.JobOutcome;
import io.distsync.testsupport.tier.SlowTest;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.h2.Driver;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAttributeSourceAdvisor;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/** Jobs behind proxies that a post-processor of the application creates, and that the starter cannot join. */
@SlowTest
class ProxiedJobTest {

    @AutoClose
    private final JobApplications applications = new JobApplications();

    private final JobTransactions transactions = mock();

    interface Bookings {

        @SyncJob(name = "job", cron = "@daily")
        void run();
    }

    static class Ledger implements IntSupplier, Bookings {

        private final AtomicInteger bookings = new AtomicInteger();

        @Transactional
        @Override
        public void run() {
            bookings.incrementAndGet();
        }

        @Override
        public int getAsInt() {
            return bookings.get();
        }
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, false"})
    void transactionOfAProxyThatIsFrozenOrHidesTheMethodFinishesTheRun(boolean frozen, boolean byClass) {
        var context = start(Object.class, proxy -> {
            addTransactions(proxy);
            proxy.setProxyTargetClass(byClass);
            proxy.setFrozen(frozen);
        });

        assertThat(trigger(context).outcome()).isEqualTo(JobOutcome.SUCCEEDED);
        assertThat(context.getBean(IntSupplier.class).getAsInt()).isOne();
        verify(transactions).finishBeforeCommit(any());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void skippedBodyIsNoticedBehindAFrozenOrOpaqueProxy(boolean opaque) {
        var context = start(opaque ? ClassProxies.class : Object.class, proxy -> {
            proxy.addAdvice((MethodInterceptor) call -> null);
            proxy.addInterface(Bookings.class);
            proxy.setProxyTargetClass(false);
            proxy.setOpaque(opaque);
            proxy.setFrozen(true);
        });

        assertThat(trigger(context).detail()).contains("an advice has returned without calling");
    }

    @EnableTransactionManagement(proxyTargetClass = true)
    static class ClassProxies {}

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void transactionOfAnOpaqueProxyIsReportedAsAtLeastOnce(CapturedOutput output) {
        var context = start(Object.class, proxy -> {
            addTransactions(proxy);
            proxy.setOpaque(true);
        });

        assertThat(trigger(context).outcome()).isEqualTo(JobOutcome.SUCCEEDED);
        assertThat(output).contains("Job 'job' runs at least once");
    }

    private static void addTransactions(ProxyFactory proxy) {
        TransactionManager manager =
                new JdbcTransactionManager(new SimpleDriverDataSource(new Driver(), "jdbc:h2:mem:"));
        proxy.addAdvisor(new TransactionAttributeSourceAdvisor(
                new TransactionInterceptor(manager, new AnnotationTransactionAttributeSource())));
    }

    private ApplicationContext start(Class<?> configuration, Consumer<ProxyFactory> settings) {
        return applications.start(context -> {
            context.register(configuration, Ledger.class);
            context.registerBean(JobTransactions.class, () -> transactions);
            context.registerBean(BeanPostProcessor.class, () -> new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    if (!(bean instanceof Ledger)) {
                        return bean;
                    }
                    ProxyFactory proxy = new ProxyFactory();
                    proxy.addInterface(IntSupplier.class);
                    proxy.setTarget(bean);
                    proxy.setProxyTargetClass(true);
                    settings.accept(proxy);
                    return proxy.getProxy();
                }
            });
        });
    }
}
